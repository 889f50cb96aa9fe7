package postgres

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

const minRetryPause, maxRetryPause = 20 * time.Millisecond, time.Second

// fail records an error of a run's commit, and reports whether the run has ended.
func (d *Driver) fail(r *run, err error) bool {
	r.fault.set(fmt.Errorf("the shard cannot commit to the database: %w", err))
	d.mu.Lock()
	defer d.mu.Unlock()
	d.checkChain(r.chain, err)
	if errors.Is(err, pgstore.ErrFenced) && d.isCurrent(r) {
		d.log.Warn("database refused a commit because the shard was claimed again", "shard", r.shard,
			"remedy", "its calls are retried; if this repeats, look for long pauses of this node")
		d.fenced.Add(1)
		d.endRun(r)
	}
	return !d.isCurrent(r)
}

// retry settles one shard's part of a failed commit, in transactions of its own, so that a failing shard
// fails no other. It treats every error as an unknown outcome.
func (d *Driver) retry(ctx context.Context, p part, failed attempt) {
	r := retrier{d, p, failed, pgstore.NewToken()}
	for wait := minRetryPause; ctx.Err() == nil && !r.try(ctx); wait = min(2*wait, maxRetryPause) {
		pause(ctx, wait, nil)
	}
}

type retrier struct {
	d         *Driver
	part      part
	failed    attempt
	nextToken int64
}

// try returns true once the part is committed or its run has ended.
func (r *retrier) try(ctx context.Context) bool {
	d, p := r.d, r.part
	d.recovery.Lock()
	defer d.recovery.Unlock()
	if !d.isCurrent(p.run) {
		return true
	}
	limited, cancel := context.WithTimeout(ctx, d.cfg.commitTimeout())
	defer cancel()
	committed, err := d.db.Resolve(limited, r.failed.receipt, p.fence(), r.nextToken)
	d.noteError(ctx, "resolve a commit", err)
	if err != nil {
		return d.fail(p.run, err)
	}
	p.token, r.nextToken = r.nextToken, pgstore.NewToken()
	switch {
	case committed:
		d.apply(p)
	case time.Since(r.failed.began) > pgstore.ReceiptLifetime/2: // the receipt may have been deleted
		d.update(func() { d.endRun(p.run) })
	default:
		r.failed = d.commit(ctx, p)
		if !pgstore.IsRejection(r.failed.err) {
			return d.conclude(p, r.failed)
		}
		d.update(func() {
			s := &d.shards[p.shard]
			s.quarantine.Store(s.quarantine.Load().with(p, r.failed.err))
			d.endRun(p.run)
		})
	}
	return true
}

// quarantine keeps the entities of a commit that the database has rejected from writing for a while, so
// that the rest of their shard can. It is immutable, and may be nil.
type quarantine struct {
	err   error
	until map[shardstate.Key]time.Time
}

// with adds the entities of a part. Random periods separate the offending entity from the others.
func (q *quarantine) with(p part, err error) *quarantine {
	next := &quarantine{fmt.Errorf("the database has rejected a recent change: %w", err), map[shardstate.Key]time.Time{}}
	now := time.Now()
	if q != nil {
		for key, until := range q.until {
			if now.Before(until) {
				next.until[key] = until
			}
		}
	}
	for _, cmd := range p.commands {
		for _, ch := range cmd.Changes {
			next.until[shardstate.Key{Kind: ch.Kind, ID: ch.Id}] = now.Add(time.Second + rand.N(4*time.Second))
		}
	}
	return next
}

func (q *quarantine) check(key shardstate.Key) error {
	if q != nil && time.Now().Before(q.until[key]) {
		return q.err
	}
	return nil
}
