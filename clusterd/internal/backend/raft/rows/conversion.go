package rows

import (
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/store"
)

// Conversion writes the rows of a full state to a generation.
type Conversion struct {
	shard *Shard
	rows  *rowTree
	total int
	done  atomic.Int64
}

// Convert returns a shard with the contents of a full state, whose encoded states it shares. The shard is
// usable immediately: until [Conversion.Finish], its overlay lies over the converted rows in memory. The
// generation must have no rows. The conversion is nil if there is no store.
func Convert(cfg Config, full *shardstate.State) (*Shard, *Conversion) {
	s := New(cfg)
	if s.state.Import(full); cfg.Store == nil {
		return s, nil
	}
	s.overlay.put(metaTable, s.meta())
	rows := s.overlay.active.rows
	s.overlay.active, s.base, s.onStore = newLayer(), stacked{rows, noRows{}}, false
	return s, &Conversion{shard: s, rows: rows, total: rows.Len()}
}

// Next returns the operations for about maxBytes of rows. Together they store the shard as it was when it
// was converted. One goroutine at a time may call Next, Rewind and Finish.
func (c *Conversion) Next(maxBytes int) (ops []store.Op, more bool) {
	done := int(c.done.Load())
	for ; done < c.total && (maxBytes > 0 || ops == nil); done++ {
		k, value, _ := c.rows.GetAt(done)
		ops, maxBytes = append(ops, c.shard.stored.write(k, value)), maxBytes-prefixSize-len(k)-len(value)
	}
	c.done.Store(int64(done))
	return ops, done < c.total
}

// Rewind makes Next start again with the first row.
func (c *Conversion) Rewind() { c.done.Store(0) }

// Progress returns how many rows Next has returned, and how many there are. Any goroutine may call it.
func (c *Conversion) Progress() (done, total int) { return int(c.done.Load()), c.total }

// Finish reports that all operations are written. The shard then reads from the store, and can checkpoint.
func (c *Conversion) Finish() {
	s := c.shard
	s.mu.Lock()
	defer s.mu.Unlock()
	s.base, s.onStore, c.rows = s.stored, true, nil
}
