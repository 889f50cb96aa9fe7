package typed

import (
	"encoding/json"
	"strconv"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
)

// ReadsAhead reports whether the sends to a kind reveal which items their turns need.
func ReadsAhead(kind string) bool { return kind == LimitKind || IsGroupsKind(kind) }

// ReadAhead reads the items for some sends to the turn's entity together. Its kind must satisfy [ReadsAhead].
// It ignores damaged sends, which their own turns report.
func (t *Turn) ReadAhead(sends []*durablepb.Send) {
	name, keysOf := GroupMap, updatedKeys
	if t.Kind.Name == LimitKind {
		name, keysOf = PositionsMap, permitKeys
	}
	var keys [][]byte
	for _, send := range sends {
		in, _ := DecodeInvocation(send.Data)
		keys = append(keys, keysOf(in.Request)...)
	}
	t.Maps().Prefetch(t.Context, name, keys)
	if t.Kind.Name == LimitKind {
		t.Maps().Prefetch(t.Context, RequestsMap, knownPositions(t, keys))
	}
}

func updatedKeys(request []byte) (keys [][]byte) {
	var update durablepb.MapChange
	_ = proto.Unmarshal(request, &update)
	for _, item := range update.Items {
		keys = append(keys, item.Key)
	}
	return keys
}

func permitKeys(request []byte) [][]byte {
	var r struct{ TaskKey string }
	_ = json.Unmarshal(request, &r)
	return [][]byte{[]byte(r.TaskKey)}
}

// knownPositions returns the keys in [RequestsMap] of the tasks whose positions are in memory.
func knownPositions(t *Turn, taskKeys [][]byte) (keys [][]byte) {
	for _, key := range taskKeys {
		position, err := strconv.ParseInt(string(t.Maps().Peek(PositionsMap, key).GetValue()), 10, 64)
		if err == nil {
			keys = append(keys, items.IntKey(position))
		}
	}
	return keys
}
