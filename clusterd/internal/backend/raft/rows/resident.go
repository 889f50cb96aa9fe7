package rows

import (
	"cmp"
	"encoding/binary"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// residentDecoder assembles the resident rows of a shard, which it receives in order.
type residentDecoder struct {
	meta       *durablepb.Meta // its Resident grows with each row
	firstEvent map[shardstate.Key]uint64
	nextChunk  key // the row that must follow, or ""
	counts     rowCounts
}

func (d *residentDecoder) add(k key, value []byte) error {
	if d.meta == nil {
		return d.addMeta(k, value)
	}
	if d.nextChunk != "" && k != d.nextChunk {
		return damaged(d.nextChunk, errMissing)
	}
	d.counts.add(k.table(), 1)
	switch out := d.meta.Resident; k.table() {
	case sessionTable:
		return appendRow(&out.Ledger.Sessions, k, value)
	case recordKeyTable:
		return appendRow(&out.Ledger.Keys, k, value)
	case sendTable:
		return appendRow(&out.Sends, k, value)
	case receivedTable:
		return d.addReceived(k, value)
	case recordTable:
		return d.addRecord(k, value)
	}
	return damaged(k, errMalformed)
}

func (d *residentDecoder) finish() (*durablepb.Meta, error) {
	if d.meta == nil || d.nextChunk != "" {
		return nil, damaged(cmp.Or(d.nextChunk, metaTable), errMissing)
	}
	return d.meta, d.counts.verify(storedCounts(d.meta), endOfResident)
}

func (d *residentDecoder) addMeta(k key, value []byte) error {
	meta := new(durablepb.Meta)
	if k != metaTable {
		return damaged(metaTable, errMissing)
	}
	if proto.Unmarshal(value, meta) != nil || meta.Resident.GetLedger() == nil {
		return damaged(k, errMalformed)
	}
	d.meta, d.firstEvent = meta, map[shardstate.Key]uint64{}
	return nil
}

func (d *residentDecoder) addReceived(k key, value []byte) error {
	p, out := k.parse(), d.meta.Resident
	shard := uint32(p.number())
	number, n := binary.Uvarint(value)
	if n <= 0 {
		return damaged(k, errMalformed)
	}
	if from := last(out.Received); from == nil || from.Shard != shard {
		out.Received = append(out.Received, &durablepb.Received{Shard: shard})
	}
	if from := last(out.Received); p.rest == "" {
		from.Low = number
	} else {
		from.Last = append(from.Last, &durablepb.Confirmed{Kind: p.text(), Id: p.text(), Number: number})
	}
	return p.err()
}

func (d *residentDecoder) addRecord(k key, value []byte) error {
	p := k.parse()
	entity := p.entity()
	switch e := d.record(entity); p.part() {
	case statePart:
		return d.addChunk(&e.State, p, value)
	case stagedPart:
		if len(e.Staged) == 0 {
			e.Staged = make([][]byte, 1)
		}
		return d.addChunk(&e.Staged[0], p, value)
	case timerPart:
		return appendRow(&e.Timers, k, value)
	case eventPart:
		if ordinal := p.number(); len(e.Events) == 0 {
			d.firstEvent[entity] = ordinal
		} else if ordinal != d.firstEvent[entity]+uint64(len(e.Events)) {
			return damaged(k, errMissing)
		}
		return cmp.Or(p.err(), appendRow(&e.Events, k, value))
	}
	return damaged(k, errMalformed)
}

// record returns the message of an entity, which is the last one or a new one.
func (d *residentDecoder) record(entity shardstate.Key) *durablepb.Entity {
	out := d.meta.Resident
	if kind := last(out.Kinds); kind == nil || kind.Name != entity.Kind {
		out.Kinds = append(out.Kinds, &durablepb.Kind{Name: entity.Kind})
	}
	kind := last(out.Kinds)
	if e := last(kind.Entities); e == nil || e.Id != entity.ID {
		kind.Entities = append(kind.Entities, &durablepb.Entity{Id: entity.ID})
	}
	return last(kind.Entities)
}

func (d *residentDecoder) addChunk(whole *[]byte, p *keyParser, chunk []byte) error {
	prefix := p.whole[:len(p.whole)-len(p.rest)]
	index := p.number()
	if index*chunkSize != uint64(len(*whole)) {
		return damaged(p.whole, errMissing)
	}
	if *whole == nil {
		*whole = []byte{} // an empty state differs from none
	}
	*whole, d.nextChunk = append(*whole, chunk...), ""
	if len(chunk) == chunkSize {
		d.nextChunk = prefix.number(index + 1)
	}
	return p.err()
}

func last[T any](list []*T) *T {
	if len(list) == 0 {
		return nil
	}
	return list[len(list)-1]
}
