package rows

import (
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/store"
)

// Conversion writes the rows of a full state to a generation. One goroutine at a time may use it.
type Conversion struct {
	shard *Shard
	all   *layer // lies below the shard's overlay
	done  int    // how many rows Next has returned
}

// Convert returns a shard with the contents of a full state, whose encoded states it shares. The shard is
// usable immediately: until [Conversion.Finish], its overlay lies over the converted rows in memory. The
// generation must have no rows. The conversion is nil if there is no store.
func Convert(cfg Config, full *shardstate.State) (*Shard, *Conversion) {
	s := New(cfg)
	s.state.Import(full)
	if cfg.Store == nil {
		return s, nil
	}
	s.overlay.put(metaTable, s.meta())
	c := &Conversion{shard: s, all: s.overlay.active}
	s.overlay.active, s.base, s.onStore = newLayer(), stacked{copyRows(c.all.rows), noRows{}}, false
	return s, c
}

// Next returns the operations for about maxBytes of rows. Together they store the shard as it was at
// [Convert] or the last Restart.
func (c *Conversion) Next(maxBytes int) (ops []store.Op, more bool) {
	for ; c.done < c.all.rows.Len() && (maxBytes > 0 || ops == nil); c.done++ {
		k, value, _ := c.all.rows.GetAt(c.done)
		ops, maxBytes = append(ops, c.shard.stored.write(k, value)), maxBytes-prefixSize-len(k)-len(value)
	}
	return ops, c.done < c.all.rows.Len()
}

// Restart merges the overlay into the converted rows, and makes Next begin again. So deletions can make a
// shard fit on the disk. The caller must delete the rows that it has written. Restart returns by how many
// bytes the memory of the converted rows has grown.
func (c *Conversion) Restart() (growth int) {
	s, before := c.shard, c.all.bytes
	s.mu.Lock()
	defer s.mu.Unlock()
	s.overlay.put(metaTable, s.meta())
	s.overlay.active.rows.Scan(func(k key, value []byte) bool {
		switch {
		case value == nil:
			c.all.forget(k)
		case k.table() == garbageTable:
			c.all.forgetSpan(garbageSpan(k, value))
		default:
			c.all.set(k, value)
		}
		return true
	})
	s.overlay.active, s.base, c.done = newLayer(), stacked{copyRows(c.all.rows), noRows{}}, 0
	return c.all.bytes - before
}

// Finish reports that all operations are written. The shard then reads from the store, and can checkpoint.
func (c *Conversion) Finish() {
	s := c.shard
	s.mu.Lock()
	defer s.mu.Unlock()
	s.base, s.onStore, c.all = s.stored, true, nil
}
