package typed

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// FormatRecord converts a record of [DumpQuery] for an operator. The caller does this, because the JSON of
// a protobuf message may not fit into a reply. Whatever cannot be decoded is returned as it is stored.
func (k *Kind) FormatRecord(stored *durablepb.DumpRecord) inspect.Record {
	var header inspect.RecordHeader
	data := stored.Data
	switch at := stored.Position; at.GetPart() {
	case durablepb.DumpPosition_STATE:
		header.Part = "state"
		if version, state := shardstate.SplitState(data); version != 0 {
			header.Version, data = version, toJSON(k.Editors[version], state)
		}
	case durablepb.DumpPosition_TIMER:
		header, data = splitTimer(stored)
	case durablepb.DumpPosition_PARKED:
		header, data = splitParked(stored)
	case durablepb.DumpPosition_ITEM:
		header = inspect.RecordHeader{Part: "item", Name: at.Map, Key: new(items.FormatKey(at.Key, stored.IntKey))}
		if m := k.Maps[at.Map]; m != nil {
			data = toJSON(m.Editor, data)
		}
	case durablepb.DumpPosition_EVENT:
		header = inspect.RecordHeader{Part: "event", Name: stored.Type, Key: new(strconv.FormatUint(at.Number, 10)), Time: utc(stored.Time)}
		data = k.eventToJSON(stored)
	}
	if json.Valid(data) && utf8.Valid(data) {
		return inspect.Record{RecordHeader: header, JSON: string(data)}
	}
	return inspect.Record{RecordHeader: header, Bytes: data}
}

// toJSON returns data unchanged unless the editor, which may be nil, can convert it.
func toJSON(editor Editor, data []byte) []byte {
	if editor != nil {
		if text, err := editor.ToJSON(data); err == nil {
			return text
		}
	}
	return data
}

func (k *Kind) eventToJSON(e *durablepb.DumpRecord) []byte {
	if e.Json || k.DecodeEvent == nil {
		return e.Data
	}
	if message, err := k.DecodeEvent(&durablepb.FeedEntry{Kind: k.Name, Name: e.Type, Data: e.Data}); err == nil {
		if v, err := inspect.Format(message, math.MaxInt); err == nil {
			return []byte(v.Text)
		}
	}
	return e.Data
}

func splitTimer(stored *durablepb.DumpRecord) (header inspect.RecordHeader, request []byte) {
	in, err := DecodeInvocation(stored.Data)
	if err != nil {
		in.Request = stored.Data
	}
	name, isTask := strings.CutPrefix(string(stored.Position.Key), shardstate.TaskPrefix)
	header = inspect.RecordHeader{Part: "timer", Name: strings.TrimPrefix(name, "\x00"), Method: stored.Type, Time: utc(stored.Time)}
	if isTask {
		header.Part = "task"
	}
	if isTask || in.ParkedTimer != "" {
		header.Time = utc(in.Since)
	}
	return header, in.Request
}

func splitParked(stored *durablepb.DumpRecord) (header inspect.RecordHeader, request []byte) {
	var p durablepb.Parked
	_ = proto.Unmarshal(stored.Data, &p) // a damaged send belongs to no entity
	id := strings.TrimPrefix(string(stored.Position.Key), shardstate.ParkedPrefix)
	return inspect.RecordHeader{Part: "parked", Name: id, Method: p.To.GetMethod(), Time: utc(p.Since), Error: p.Error}, p.Invocation.GetRequest()
}

// utc converts a stored time, in which 0 means none.
func utc(nanos int64) time.Time {
	if nanos == 0 {
		return time.Time{}
	}
	return time.Unix(0, nanos).UTC()
}
