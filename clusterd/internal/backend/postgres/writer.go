package postgres

import (
	"context"
	"runtime"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// maxBatchBytes bounds the commands of one transaction. The last shard may exceed it.
const maxBatchBytes = 2 << 20

// part is one shard's share of a transaction.
type part struct {
	*run
	commands []*durablepb.Command
}

// attempt is one try to commit some parts.
type attempt struct {
	began   time.Time
	receipt *pgstore.Receipt
	owned   []int
	err     error
}

// Propose implements [entities.Backend]. The runtime bounds the queue.
func (d *Driver) Propose(p entities.Proposal) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := &d.shards[p.Shard]
	r := s.run.Load()
	if r == nil || r.number != p.Command.Run {
		return
	}
	r.queue, r.queueBytes, r.progress.Accepted = append(r.queue, p.Command), r.queueBytes+p.Size, p.Command.Seq
	s.actor.Accepted(r.progress)
	d.schedule(r)
}

// schedule offers a run's commands to the writers, unless it has a commit in flight. Callers hold the lock.
func (d *Driver) schedule(r *run) {
	if !r.busy && len(r.queue) > 0 {
		r.busy, d.ready = true, append(d.ready, r)
		d.writeNow.raise()
	}
}

// write commits whatever has queued up during its previous transaction.
func (d *Driver) write(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.writeNow:
		}
		runtime.Gosched() // shard actors that are about to propose then share the transaction
		parts := d.takeReady()
		if len(parts) == 0 {
			continue
		}
		a := d.commit(ctx, parts...)
		for _, p := range parts {
			if !d.conclude(p, a) {
				d.workers.Go(func() { d.retry(ctx, p, a) })
			}
		}
	}
}

func (d *Driver) takeReady() (parts []part) {
	d.mu.Lock()
	defer d.mu.Unlock()
	bytes := 0
	for _, r := range d.ready {
		if bytes >= maxBatchBytes {
			d.writeNow.raise()
			break
		}
		parts, bytes = append(parts, part{r, r.queue}), bytes+r.queueBytes
		r.queue, r.queueBytes = nil, 0
	}
	d.ready = slices.Delete(d.ready, 0, len(parts))
	return parts
}

// commit makes one attempt. Runs that were current at the same time have the same chain.
func (d *Driver) commit(ctx context.Context, parts ...part) attempt {
	var batch pgstore.Batch
	for _, p := range parts {
		batch.Add(p.fence(), p.state, p.commands)
	}
	a := attempt{began: time.Now(), receipt: parts[0].chain.Next()}
	limited, cancel := context.WithTimeout(ctx, d.cfg.commitTimeout())
	defer cancel()
	a.owned, a.err = d.db.Commit(limited, a.receipt, &batch)
	d.commitTimes.Add(time.Since(a.began))
	d.noteError(ctx, "commit", a.err)
	return a
}

// conclude acts on the outcome of an attempt for one shard. It returns false if that is unknown.
func (d *Driver) conclude(p part, a attempt) bool {
	switch {
	case a.err != nil:
		return d.fail(p.run, a.err)
	case !slices.Contains(a.owned, p.shard):
		return d.fail(p.run, pgstore.ErrFenced)
	}
	d.apply(p)
	return true
}

// apply releases the replies of committed commands.
func (d *Driver) apply(p part) {
	for _, cmd := range p.commands {
		p.state.Commit(cmd)
	}
	if p.fault.get() != nil {
		p.fault.set(nil)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.isCurrent(p.run) {
		return
	}
	seq := p.commands[len(p.commands)-1].Seq
	p.progress.Applied, p.progress.Quorum, p.progress.All, p.busy = seq, seq, seq, false
	d.shards[p.shard].actor.Advance(p.progress)
	d.schedule(p.run)
	if p.closing.Load() {
		d.reconcileNow.raise()
	}
}
