package typed

import (
	"cmp"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// DumpQuery is a query of every kind, hosted or not. It takes a DumpRequest and returns a DumpPage.
const DumpQuery = "$dump"

// maxDumpBytes bounds a page, unless it has only one record.
const maxDumpBytes = 1 << 20

// dumper fills a page with the records of a turn's entity.
type dumper struct {
	turn    *Turn
	request durablepb.DumpRequest
	page    durablepb.DumpPage
	bytes   int
}

type dumpPosition = durablepb.DumpPosition

// dumpSection is a part of an entity, or one of its maps.
type dumpSection struct {
	start *dumpPosition
	// read adds the records after a position, or all of them if that is nil, until the page is full.
	read func(after *dumpPosition) error
}

func (s dumpSection) compare(p *dumpPosition) int {
	return cmp.Or(cmp.Compare(s.start.Part, p.GetPart()), cmp.Compare(s.start.Map, p.GetMap()))
}

func dump(t *Turn) *durablepb.Outcome {
	d := &dumper{turn: t}
	if err := proto.Unmarshal(t.In.Request, &d.request); err != nil {
		return BadCall(err)
	}
	for _, s := range d.sections() {
		var err error
		switch only, after := d.request.Only, d.request.After; {
		case d.page.More, only != nil && s.compare(only) != 0:
		case s.compare(after) == 0:
			err = s.read(after)
		case s.compare(after) > 0:
			err = s.read(nil)
		}
		if err != nil {
			return Refused("read the entity: %v", err)
		}
	}
	return OK(shardstate.Marshal(&d.page))
}

func (d *dumper) sections() []dumpSection {
	all := []dumpSection{
		{&dumpPosition{Part: durablepb.DumpPosition_STATE}, d.readState},
		{&dumpPosition{Part: durablepb.DumpPosition_TIMER}, d.readTimers},
		{&dumpPosition{Part: durablepb.DumpPosition_PARKED}, d.readParked},
	}
	for _, m := range applicationMaps(d.turn) {
		read := func(after *dumpPosition) error { return d.readItems(m, after) }
		all = append(all, dumpSection{&dumpPosition{Part: durablepb.DumpPosition_ITEM, Map: m.Name}, read})
	}
	return append(all, dumpSection{&dumpPosition{Part: durablepb.DumpPosition_EVENT}, d.readEvents})
}

// add appends a record, or marks the page as full.
func (d *dumper) add(r *durablepb.DumpRecord) {
	d.bytes += proto.Size(r)
	if n := len(d.page.Records); n > 0 && (n >= int(d.request.Limit) || d.bytes > maxDumpBytes) {
		d.page.More = true
	} else {
		d.page.Records = append(d.page.Records, r)
	}
}

func (d *dumper) readState(after *dumpPosition) error {
	if state := d.turn.Record.State; after == nil && len(state) > 0 {
		d.add(&durablepb.DumpRecord{Position: &dumpPosition{Part: durablepb.DumpPosition_STATE}, Data: state})
	}
	return nil
}

func (d *dumper) readTimers(after *dumpPosition) error {
	for _, t := range d.turn.listedTimers() {
		if t.Name > string(after.GetKey()) {
			at := &dumpPosition{Part: durablepb.DumpPosition_TIMER, Key: []byte(t.Name)}
			d.add(&durablepb.DumpRecord{Position: at, Data: t.Msg.Data, Type: t.Msg.Type, Time: t.Due})
		}
	}
	return nil
}

func (d *dumper) readParked(after *dumpPosition) error {
	sends := d.turn.Shard.ParkedBy(shardstate.Key{Kind: d.turn.Kind.Name, ID: d.turn.ID}, math.MaxUint64, math.MaxInt)
	slices.SortFunc(sends, func(a, b *durablepb.Send) int { return cmp.Compare(a.Id, b.Id) })
	for _, send := range sends {
		if send.Id > string(after.GetKey()) {
			d.add(&durablepb.DumpRecord{Position: &dumpPosition{Part: durablepb.DumpPosition_PARKED, Key: []byte(send.Id)}, Data: send.Data})
		}
	}
	return nil
}

func (d *dumper) readItems(m *durablepb.MapInfo, after *dumpPosition) error {
	for left := m.Count; left > 0 && !d.page.More; {
		span := items.Span{Limit: int(d.request.Limit) - len(d.page.Records) + 1, Reverse: d.request.Reverse}
		if after != nil {
			span.After = append([]byte{}, after.Key...) // the empty key must not be nil
		}
		page, err := d.turn.Maps().Page(d.turn.Context, m.Name, span)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, item := range page {
			after = &dumpPosition{Part: durablepb.DumpPosition_ITEM, Map: m.Name, Key: item.Key}
			d.add(&durablepb.DumpRecord{Position: after, Data: item.Value, IntKey: m.IntKeys})
		}
		left -= int64(len(page))
	}
	return nil
}

func (d *dumper) readEvents(after *dumpPosition) error {
	t := d.turn
	for more := true; more && !d.page.More; {
		request := &durablepb.HistoryRequest{Kind: t.Kind.Name, After: after.GetNumber(), NewestFirst: d.request.Reverse}
		page, err := t.Shard.FeedReader().History(t.Context, t.ID, request)
		if err != nil {
			return err
		}
		for _, e := range page.Entries {
			after = &dumpPosition{Part: durablepb.DumpPosition_EVENT, Number: e.Number}
			d.add(&durablepb.DumpRecord{Position: after, Data: e.Data, Type: e.Name, Time: e.Time, Json: e.Json})
		}
		more = page.More
	}
	return nil
}
