package entities

import (
	"cmp"
	"context"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

const (
	// rescheduleDelay lets a node whose own clock is behind lose its shards before it changes their timers.
	rescheduleDelay = 30 * time.Second
	// reschedulePause is the time between two pages of timers.
	reschedulePause = 500 * time.Millisecond
)

// clockRepair undoes the effects of a clock that was ahead. The shard's time never goes back, so its lead
// over the wall clock grows whenever a clock is set back, here or by a move. The shard actor owns it.
type clockRepair struct {
	run    *run
	posted *workQueue
	notes  *notes

	loaded  bool
	record  *durablepb.ClockLead // nil without a lead; it is replaced, never modified
	checked time.Time            // the last call of check
	stamped int64                // the shard's time at the last call of stamp that had an effect
	stop    context.CancelFunc   // ends the correction of the timers; it may be nil
}

// takeOver continues from the previous primary's record, which may be nil.
func (c *clockRepair) takeOver(stored *durablepb.ClockLead) {
	c.loaded, c.record, c.checked = true, stored, c.run.began
	c.startRescheduling()
	c.check()
}

// check notices a change of the lead, and returns the lead.
func (c *clockRepair) check() time.Duration {
	now := time.Now()
	wall := c.run.rt.caller.Wall(now)
	lead := time.Duration(c.run.timeAt(now) - wall.UnixNano())
	switch growth := lead - time.Duration(c.record.GetLead()); {
	case !c.loaded || growth.Abs() <= typed.ClockTolerance:
	case growth > 0:
		c.run.rt.log.Warn("stored times are ahead of this node's clock", "shard", c.run.shard.index, "by", lead.Round(time.Second),
			"remedy", "a clock is or was wrong; see docs/operations/troubleshooting.md#a-clock-is-wrong")
		c.store(&durablepb.ClockLead{Lead: int64(lead), Since: wall.Add(c.checked.Sub(now)).UnixNano()})
	case lead > typed.ClockTolerance:
		c.store(&durablepb.ClockLead{Lead: int64(lead), Since: c.record.Since, Rescheduled: c.record.Rescheduled})
	default:
		c.store(nil)
	}
	c.checked = now
	return lead
}

func (c *clockRepair) store(record *durablepb.ClockLead) {
	c.record = record
	c.notes.update(func(n *durablepb.Notes) bool { n.Clock = record; return true })
	c.startRescheduling()
}

// stamp adds the shard's time to the current batch, as evidence of the clock that has planned a tick.
func (c *clockRepair) stamp() {
	if now := c.run.now(); time.Duration(now-c.stamped) > typed.ClockTolerance {
		c.stamped = now
		c.run.log.ForgetReceipts()
	}
}

// taskKeyExpiry converts the wall time at which the key of a task's call expires to the shard's time. The
// key must be stored until keep. A key of an earlier attempt is certain to be stored until kept.
//
// A clock that was ahead has made the shard forget keys early. The lead therefore counts only for a task
// that has started since, or an older one could take effect twice.
func (c *clockRepair) taskKeyExpiry(call *openCall) (keep, kept int64) {
	if call.latest.KeyHorizon == 0 { // the caller is no task
		return 0, math.MaxInt64
	}
	horizon := time.Unix(0, call.latest.KeyHorizon)
	lead, taskStart := c.check(), call.latest.TaskStart
	recorded := time.Duration(c.record.GetLead())
	keep = shardstate.Nanos(horizon.Add(cmp.Or(call.kind.KeyTTL, CappedKeyTTL)).Add(max(lead, recorded)))
	expiry := horizon.Add(c.run.rt.minKeyTTL(call.kind))
	if taskStart >= c.record.GetSince() && taskStart <= c.run.rt.caller.Now()+int64(typed.ClockTolerance) {
		expiry = expiry.Add(recorded)
	}
	return keep, shardstate.Nanos(expiry)
}

func (c *clockRepair) startRescheduling() {
	if c.stop != nil {
		c.stop()
	}
	if record := c.record; record != nil && !record.Rescheduled {
		var ctx context.Context
		ctx, c.stop = context.WithCancel(c.run.ctx)
		go func() {
			rescheduleTimers(ctx, c.run, c.posted)
			c.posted.post(func() {
				if ctx.Err() == nil {
					c.store(&durablepb.ClockLead{Lead: record.Lead, Since: record.Since, Rescheduled: true})
				}
			})
		}()
	}
}

// rescheduleTimers corrects the repeating timers of a shard, a page at a time. It returns when all
// corrections are proposed, or ctx ends.
func rescheduleTimers(ctx context.Context, r *run, posted *workQueue) {
	if wait.For(ctx, rescheduleDelay) != nil {
		return
	}
	pending, done := 1, make(chan struct{}) // the actor owns pending
	proposed := func() {
		pending--
		if pending == 0 {
			close(done)
		}
	}
	for page := range misdatedEntities(ctx, r) {
		for _, key := range page {
			posted.post(func() { pending++ })
			posted.push(postedTurn{key, internalTurn{do: (*typed.Turn).Reschedule, proposed: proposed}})
		}
		if wait.For(ctx, reschedulePause) != nil {
			return
		}
	}
	posted.post(proposed)
	_ = wait.Closed(ctx, done) // the caller checks ctx
}

// misdatedEntities yields pages that include all entities whose next tick is too far away.
func misdatedEntities(ctx context.Context, r *run) iter.Seq[[]shardstate.Key] {
	now := r.rt.caller.Wall(time.Now())
	return func(yield func([]shardstate.Key) bool) {
		var inMemory []shardstate.Key // the store may omit these
		for _, t := range r.state.Timers() {
			if shardstate.IsTyped(t.Key.Kind) && typed.Misdated(t, now) {
				inMemory = append(inMemory, t.Key)
			}
		}
		for keys := range slices.Chunk(inMemory, timerPageSize) {
			if !yield(keys) {
				return
			}
		}
		for cursor := (TimerPosition{Due: now.UnixNano()}); cursor.Due < math.MaxInt64; {
			var keys []shardstate.Key
			page, err := r.store.NextTimers(ctx, TimerRange{After: cursor, Until: math.MaxInt64, Limit: timerPageSize}) // repeated after an error
			for _, cursor = range page.Positions {
				keys = append(keys, cursor.Entity)
			}
			if !yield(keys) || err == nil && len(keys) < timerPageSize {
				return
			}
		}
	}
}
