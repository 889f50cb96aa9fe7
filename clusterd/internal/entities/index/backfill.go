package index

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

const (
	// removedIndexGrace is how long a run keeps the entries of an index that its program lacks.
	removedIndexGrace = time.Hour
	// A pass waits up to backfillTimeout for an entity, and tries backfillAttempts times before it skips it.
	backfillTimeout  = 10 * time.Second
	backfillAttempts = 3
	// retryDelay is the first pause before skipped entities are tried again, and the longest between two polls.
	retryDelay = time.Second
	// maxSkippedPause bounds the pause before skipped entities are tried again.
	maxSkippedPause = time.Minute
	// repeatPassAfter is the longest time until a pass looks for the skipped entities that a note does not name.
	repeatPassAfter = time.Hour
	// maxPagePause bounds the pause after a page of a precautionary pass.
	maxPagePause = time.Second
)

// backfill is the goroutine that brings the entries of one shard in one index up to date, or removes them.
// Once ctx has ended, its steps return immediately and record nothing.
type backfill struct {
	indexer *Indexer
	host    *Host
	shard   *Shard
	index   string
	ctx     context.Context
	cancel  context.CancelFunc
	done    chan struct{}
	// The backfill reports its delays under these keys.
	passKey, skippedKey delays.Key
}

func newBackfill(x *Indexer, index string) *backfill {
	key := func(name string) delays.Key {
		return delays.Key{Entity: shardstate.Key{Kind: index}, Class: delays.Backfill, Name: fmt.Sprint(name, x.shard.Number)}
	}
	b := &backfill{indexer: x, host: x.host, shard: &x.shard, index: index, done: make(chan struct{}), passKey: key("of shard "), skippedKey: key("of skipped entities in shard ")}
	b.ctx, b.cancel = context.WithCancel(x.ctx)
	return b
}

// runAfter takes the place of previous, which is cancelled or nil.
func (b *backfill) runAfter(previous *backfill) {
	defer close(b.done)
	defer b.cancel()
	if previous != nil {
		<-previous.done
	}
	if b.host.declares(b.index) {
		b.build()
		b.catchUp(b.awaitAgreement)
	} else {
		b.remove()
	}
}

// build makes the index ready, unless it is.
func (b *backfill) build() {
	b.waitFor("the shard to accept indexes, which needs a writable store", func() {
		pollUntil(b.ctx, b.shard.Writable)
		b.commit() // it follows the commits of all earlier turns
	})
	if b.progress().Phase == durablepb.IndexProgress_READY {
		return
	}
	b.waitFor("all nodes to declare the index", func() { b.host.awaitAllShards(b.ctx, b.index, indexDeclared) })
	if !b.indexer.Built(b.index) {
		b.waitFor("a program that can read the stored types", func() { b.host.cfg.Types.AwaitWritable(b.ctx) })
		b.pass()
	}
	b.host.awaitAllShards(b.ctx, b.index, indexBuilt)
	b.record(func(p *durablepb.IndexProgress) { p.Phase = durablepb.IndexProgress_READY })
}

func (b *backfill) remove() {
	_ = wait.For(b.ctx, removedIndexGrace)
	b.record(func(p *durablepb.IndexProgress) { p.Stale = true })
	b.catchUp(func() { b.host.awaitAllShards(b.ctx, b.index, indexUndeclared) })
	b.update(func(notes notesByIndex) { delete(notes, b.index) })
}

// awaitAgreement waits for the end of a deployment, during which each move of the shard could undo a pass. A
// program that cannot read the stored data must not replace entries either, because it will be rolled back.
func (b *backfill) awaitAgreement() {
	b.waitFor("this node to pass its check of the stored types", func() { b.host.cfg.Types.AwaitAccepted(b.ctx) })
	b.waitFor("all nodes to run the same program; until then, the index may list outdated entries", func() {
		pollUntil(b.ctx, func() bool { return !b.host.cfg.Upgrading() })
		b.host.awaitAllShards(b.ctx, b.index, indexAgreed)
	})
}

// catchUp returns once no entry is stale, and no entity is skipped.
func (b *backfill) catchUp(beforePass func()) {
	defer b.shard.Delays.Forget(b.skippedKey)
	lastPass := time.Now()
	for backoff := retryDelay; b.ctx.Err() == nil; {
		switch p := b.progress(); {
		case p.Stale:
			beforePass()
			b.pass()
			lastPass = time.Now()
		case typed.CountSkipped(p) == 0:
			return
		case p.MoreSkipped > 0 && (len(p.Skipped) < maxSkippedIDs || time.Since(lastPass) >= repeatPassAfter):
			b.record(requestPass)
		default:
			_ = wait.For(b.ctx, backoff)
			backoff = min(2*backoff, maxSkippedPause)
			b.retrySkipped(p)
		}
	}
}

// pass visits the entities that follow the stored position.
func (b *backfill) pass() {
	for more := true; more && b.ctx.Err() == nil; {
		var v *visit
		v, more = b.visitPage(b.progress())
		if v == nil {
			return
		}
		b.awaitDelivery(v.groups())
		skipped := v.skipped()
		if len(skipped) > 0 && b.ctx.Err() == nil {
			b.host.cfg.Log.Warn("index has skipped entities", "index", typed.DeclaredName(b.index), "count", len(skipped), "error", v.firstError(isUnsuccessful),
				"remedy", "pandoctl reindex tries them again, and names those that still fail")
		}
		b.record(func(p *durablepb.IndexProgress) { advancePass(p, v.ids, skipped, more) })
	}
}

// visitPage visits the next entities. v is nil if the backfill ends before it has read them.
func (b *backfill) visitPage(p *durablepb.IndexProgress) (v *visit, more bool) {
	attempts := 0
	defer b.shard.Delays.Forget(b.passKey)
	attempt := func() error {
		if v == nil {
			page, err := b.shard.State.FeedReader().States(b.ctx, p.Kind, p.After)
			if err != nil {
				return err
			}
			v, more = newVisit(b.index, p.Kind, idsOf(page)), page.More
		}
		v.attempt(b.ctx, b.host.caller, backfillTimeout)
		attempts++
		if attempts >= backfillAttempts && v.refusalsAreIsolated() {
			return nil
		}
		return v.firstError(isRefused)
	}
	pollUntil(b.ctx, func() bool {
		err := b.inSlot(p, attempt)
		if err != nil && b.ctx.Err() == nil {
			b.host.cfg.Log.Warn("index backfill is delayed", "index", typed.DeclaredName(b.index), "shard", b.shard.Number, "error", err)
			b.shard.Delays.Wait(b.passKey, delays.Wait{For: "the shard to commit"}, time.Now())
			b.commit() // an outage of the shard must not use up the attempts
			b.shard.Delays.Fail(b.passKey, delays.Failure{Error: err.Error()}, time.Now())
		}
		return err == nil
	})
	return v, more
}

// inSlot limits the load that passes cause. Every deployment causes a precautionary pass, which usually changes
// nothing, so a node spends at most half of its time on those.
func (b *backfill) inSlot(p *durablepb.IndexProgress, visit func() error) error {
	if !isPrecautionary(p) {
		return b.host.slots.Do(b.ctx, visit)
	}
	return b.host.precautionSlot.Do(b.ctx, func() error {
		began := time.Now()
		err := visit()
		_ = wait.For(b.ctx, min(time.Since(began), maxPagePause))
		return err
	})
}

// isPrecautionary reports whether only a new executable has caused the current pass.
func isPrecautionary(p *durablepb.IndexProgress) bool {
	return p.Precautionary && p.Phase == durablepb.IndexProgress_READY
}

func idsOf(page shardstate.FeedPage) (ids []string) {
	for _, e := range page.Entries {
		ids = append(ids, e.Id)
	}
	return ids
}

// retrySkipped waits longer for a busy entity than a pass does.
func (b *backfill) retrySkipped(p *durablepb.IndexProgress) {
	v := newVisit(b.index, p.Kind, p.Skipped)
	err := b.host.retrySlots.Do(b.ctx, func() error {
		v.attempt(b.ctx, b.host.caller, typed.MaxCallTime)
		return v.firstError(isUnsuccessful)
	})
	if err != nil {
		b.shard.Delays.Fail(b.skippedKey, delays.Failure{Error: err.Error()}, time.Now())
	}
	if skipped := v.skipped(); len(skipped) < len(v.ids) {
		b.awaitDelivery(v.groups())
		b.record(func(p *durablepb.IndexProgress) { recordSkips(p, v.ids, skipped) })
	}
}

// awaitDelivery waits until the groups have confirmed everything that the shard has sent them so far.
func (b *backfill) awaitDelivery(groups []string) {
	last := b.shard.State.LastSent()
	pollUntil(b.ctx, func() bool {
		groups = slices.DeleteFunc(groups, func(group string) bool {
			first, _, _ := b.shard.State.NextSends(shardstate.Key{Kind: b.index, ID: group}, 0, 1, 0)
			return len(first) == 0 || first[0].Number > last
		})
		if len(groups) > 0 { // an idle shard has no command that would carry their confirmations
			b.shard.ConfirmSends()
		}
		return len(groups) == 0
	})
}

// waitFor calls wait, and tells the operator if that takes long. A precautionary pass waits silently, because
// a healthy deployment may take any time.
func (b *backfill) waitFor(what string, wait func()) {
	if !isPrecautionary(b.progress()) {
		b.shard.Delays.Wait(b.passKey, delays.Wait{For: what}, time.Now())
	}
	wait()
	b.shard.Delays.Forget(b.passKey)
}

func (b *backfill) progress() *durablepb.IndexProgress { return b.indexer.Progress(b.index) }

func (b *backfill) commit() {
	if b.ctx.Err() == nil {
		_ = b.indexer.commit(b.ctx) // it fails only if ctx ends
	}
}

// record changes the index's note, and stores it in the background.
func (b *backfill) record(change func(*durablepb.IndexProgress)) {
	b.update(func(notes notesByIndex) { change(notes[b.index]) })
}

// update checks ctx under the lock of the notes, so that it cannot overwrite the position of a successor.
func (b *backfill) update(change func(notesByIndex)) {
	b.shard.UpdateNotes(func(n *durablepb.Notes) bool {
		if b.ctx.Err() != nil {
			return false
		}
		change(n.Indexes)
		return true
	})
}
