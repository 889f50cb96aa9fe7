package rows

import (
	"bytes"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Visitor receives the contents of a shard, in the order of its fields. A nil function is skipped. The
// functions may block, and may keep their arguments.
type Visitor struct {
	// Resident is called once, with everything that the other functions do not receive.
	Resident func(*durablepb.Shard) error
	// Entity receives the state, timers and maps of each typed entity, by kind and id.
	Entity func(kind string, e *durablepb.Entity) error
	// Key receives the idempotency keys of typed entities that have not expired by the shard's time.
	Key func(*durablepb.Receipt) error
	// Feed receives the feed by number, and History the histories by kind, id and number.
	Feed, History func(*durablepb.FeedEntry) error
	// Item receives the items by the id of their map, and then by key.
	Item func(mapID []byte, item *durablepb.Item) error
}

// Decoder verifies the parts of a snapshot and passes their contents to a [Visitor]. It keeps only the resident
// rows or one entity in memory.
type Decoder struct {
	partReader
	visit    Visitor
	resident *residentDecoder // nil once it is visited
	entity   *entityDecoder   // nil unless an entity is incomplete
	now      int64            // the shard's time
}

// NewDecoder returns a decoder for the parts of a shard.
func NewDecoder(shard uint32, v Visitor) *Decoder {
	return &Decoder{shard: shard, visit: v, resident: new(residentDecoder)}
}

// Add decodes the next part. The decoder must not be used after an error.
func (d *Decoder) Add(part []byte) error {
	if err := d.read(part, d.add); err != nil || !d.at.Done {
		return err
	}
	return d.flush()
}

func (d *Decoder) add(k key, value []byte) error {
	if k < endOfResident {
		return d.resident.add(k, value)
	}
	if d.entity != nil && strings.HasPrefix(string(k), string(d.entity.prefix)) {
		return d.entity.add(k, value)
	}
	if err := d.flush(); err != nil {
		return err
	}
	switch p := k.parse(); k.table() {
	case entityTable:
		entity := p.entity()
		d.entity = newEntityDecoder(entity, entityTable.entity(entity))
		return d.entity.add(k, value)
	case keyTable:
		return eachKey(d.visitKey)(k, value)
	case feedTable:
		return each(d.visit.Feed)(k, value)
	case historyTable:
		return each(d.visit.History)(k, value)
	case itemTable:
		if id := p.take(shardstate.MapIDBytes); !p.failed && d.visit.Item != nil {
			return d.visit.Item([]byte(id), &durablepb.Item{Key: []byte(p.rest), Value: bytes.Clone(value)})
		}
		return p.err()
	case dueTable, boundsTable: // they follow from other rows
		return nil
	}
	return damaged(k, errMalformed)
}

func (d *Decoder) visitKey(r *durablepb.Receipt) error {
	if r.KeyExpiry <= d.now || d.visit.Key == nil {
		return nil
	}
	return d.visit.Key(r)
}

// flush visits what was being assembled from several rows.
func (d *Decoder) flush() error {
	resident, entity := d.resident, d.entity
	d.resident, d.entity = nil, nil
	switch {
	case resident != nil:
		meta, err := resident.finish()
		d.now = meta.GetResident().GetLedger().GetTime()
		if err != nil || d.visit.Resident == nil {
			return err
		}
		return d.visit.Resident(meta.Resident)
	case entity != nil:
		e, err := entity.finish()
		if err != nil || d.visit.Entity == nil {
			return err
		}
		return d.visit.Entity(entity.kind, e)
	}
	return nil
}

// entityDecoder assembles the rows of one typed entity.
type entityDecoder struct {
	prefix key
	kind   string
	entity *durablepb.Entity
	timers int // according to the directory
}

func newEntityDecoder(e shardstate.Key, prefix key) *entityDecoder {
	return &entityDecoder{prefix: prefix, kind: e.Kind, entity: &durablepb.Entity{Id: e.ID}}
}

func (d *entityDecoder) add(k key, value []byte) error {
	if len(k) <= len(d.prefix) {
		return damaged(k, errMalformed)
	}
	switch k[len(d.prefix):][:1] {
	case statePart:
		d.entity.State = bytes.Clone(value)
		return nil
	case directoryPart:
		var directory durablepb.Directory
		err := unmarshal(k, value, &directory)
		d.timers, d.entity.Maps = int(directory.Timers), directory.Maps
		return err
	case timerPart:
		return appendRow(&d.entity.Timers, k, value)
	}
	return damaged(k, errMalformed)
}

func (d *entityDecoder) finish() (*durablepb.Entity, error) {
	if len(d.entity.Timers) != d.timers {
		return nil, damaged(d.prefix, errMissing)
	}
	return d.entity, nil
}

// message is a pointer to the protobuf message T.
type message[T any] interface {
	*T
	proto.Message
}

// each returns a function that decodes a row and passes it to f, unless f is nil.
func each[T any, M message[T]](f func(M) error) rowFunc {
	return func(k key, value []byte) error {
		m := M(new(T))
		if err := unmarshal(k, value, m); err != nil || f == nil {
			return err
		}
		return f(m)
	}
}

func appendRow[T any, M message[T]](list *[]M, k key, value []byte) error {
	m := M(new(T))
	*list = append(*list, m)
	return unmarshal(k, value, m)
}
