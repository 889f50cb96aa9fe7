package legacy

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

const (
	// convertingBytes is the total size of the shards that a node converts together. A larger shard is
	// converted alone.
	convertingBytes = 8 << 20
	// stagingBatchBytes is how much of a shard is written between two batches of the logs.
	stagingBatchBytes = 512 << 10
	// spaceRetryPause is the time between two attempts to stage a shard that does not fit on the disk.
	spaceRetryPause = 5 * time.Second
)

// ConvertCommand is the log entry at which every replica of a shard changes to rows.
var ConvertCommand = shardstate.Marshal(&durablepb.Command{Convert: true})

// Built reports that a frozen state was converted to rows in memory, which can apply commands and serve.
type Built struct {
	Shard uint32
	From  *shardstate.State
	Rows  *rows.Shard
}

// Staged reports that those rows are written. The shard's next checkpoint completes the conversion.
type Staged struct {
	Shard uint32
	Rows  *rows.Shard
	*rows.Conversion
}

// Converter paces the conversion of a node's replicas to rows, and writes their frozen states in the
// background. It belongs to the driver's goroutine.
type Converter struct {
	host Host
	// active has the shards from their admission, or their log entry, until their first checkpoint.
	active map[uint32]conversion
	bytes  int64 // of the active shards
	// turn holds a token while a shard that needs several batches is written.
	turn    chan struct{}
	staging sync.WaitGroup
	growth  atomic.Int64
}

type conversion struct {
	bytes  int64
	cancel context.CancelFunc // nil until the log entry is applied
}

// NewConverter returns an idle converter.
func NewConverter(host Host) *Converter {
	return &Converter{host: host, active: map[uint32]conversion{}, turn: make(chan struct{}, 1)}
}

// Admit reports whether the primary should propose [ConvertCommand] now. If so, the shard is active.
func (c *Converter) Admit(shard uint32) bool {
	if c.Active(shard) {
		return true
	}
	bytes := c.host.Replica(shard).Bytes
	if bytes > 0 && (c.bytes > 0 && c.bytes+bytes > convertingBytes || !c.host.Disk().fitsRows(c.bytes+bytes)) {
		return false
	}
	c.activate(shard, conversion{bytes: bytes})
	return true
}

// Active reports whether a shard's conversion has begun and is not complete.
func (c *Converter) Active(shard uint32) bool {
	_, ok := c.active[shard]
	return ok
}

// Convert converts a replica that has applied [ConvertCommand], and reports [Built] and then [Staged].
// The state must not change any more.
func (c *Converter) Convert(cfg rows.Config, state *shardstate.State) {
	ctx, cancel := context.WithCancel(context.Background())
	bytes := int64(state.Size())
	c.activate(cfg.Shard, conversion{bytes, cancel})
	c.staging.Go(func() {
		replica, frozen := rows.Convert(cfg, state)
		c.host.RowsBuilt(Built{cfg.Shard, state, replica})
		var growth int64
		defer func() { c.growth.Add(-growth) }()
		for !c.tryStage(ctx, cfg, frozen, bytes) {
			select {
			case <-time.After(spaceRetryPause):
			case <-ctx.Done():
				return
			}
			more := int64(frozen.Restart())
			c.growth.Add(more)
			growth, bytes = growth+more, replica.Bytes()
		}
		c.host.RowsStaged(Staged{cfg.Shard, replica, frozen})
	})
}

// Growth returns by how many bytes of memory the shards have grown that wait for disk space. Any goroutine
// may call it.
func (c *Converter) Growth() int64 { return c.growth.Load() }

// End ends a shard's conversion, complete or not, and reports whether it was active.
func (c *Converter) End(shard uint32) bool {
	ended, ok := c.active[shard]
	if ended.cancel != nil {
		ended.cancel()
	}
	c.bytes -= ended.bytes
	delete(c.active, shard)
	return ok
}

// Wait returns when the goroutines of all conversions have exited. Call [Converter.End] first.
func (c *Converter) Wait() { c.staging.Wait() }

func (c *Converter) activate(shard uint32, next conversion) {
	c.End(shard)
	c.active[shard] = next
	c.bytes += next.bytes
}

// tryStage writes all rows of a shard, or deletes those that it has written: a part of them would only
// take the space that the logs and other shards need.
func (c *Converter) tryStage(ctx context.Context, cfg rows.Config, frozen *rows.Conversion, bytes int64) bool {
	if bytes > stagingBatchBytes {
		select {
		case c.turn <- struct{}{}:
			defer func() { <-c.turn }()
		case <-ctx.Done():
			return false
		}
	}
	disk := c.host.Disk()
	if !disk.hasFree(bytes + disk.margin()) {
		return false
	}
	for more := true; more; {
		var ops []store.Op
		ops, more = frozen.Next(stagingBatchBytes)
		if !c.write(ctx, ops) || !c.host.Disk().hasFree(disk.margin()) {
			drop := rows.DropGeneration(cfg.Shard, cfg.Generation)
			c.host.Write(storewriter.Job{Ops: drop, Frees: drop})
			return false
		}
	}
	return true
}

// write needs no sync, because the checkpoint that refers to the rows has one.
func (c *Converter) write(ctx context.Context, ops []store.Op) (ok bool) {
	written := make(chan bool, 1)
	c.host.Write(storewriter.Job{Ops: ops, Done: func() { written <- true }, Dropped: func() { written <- false }})
	select {
	case ok = <-written:
	case <-ctx.Done():
	}
	return ok && ctx.Err() == nil
}
