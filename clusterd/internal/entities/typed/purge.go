package typed

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file has the turns of a purge, whose rules are in protocol.md.

const (
	// PurgeMethod removes all parts of an entity.
	PurgeMethod = "$purge"
	// PurgeQuery returns the data of purgeTimer, which is empty if there is none.
	PurgeQuery = "$purging"
	// ResumePurgeMethod handles purgeTimer, and the outcomes of purged tasks.
	ResumePurgeMethod = "$resume-purge"

	// purgeTimer holds the progress of a purge that needs more than one turn.
	purgeTimer = "\x00purge"
	// parkedPageSize bounds the parked sends that one turn removes.
	parkedPageSize = 1024
)

// CheckPurgeable returns an error if a stored kind is built in.
func CheckPurgeable(kind string) error {
	if name := DeclaredName(kind); strings.HasPrefix(name, "pando.") {
		return fmt.Errorf("kind %.60q is built in, and cannot be purged", name)
	}
	return nil
}

func (k *Kind) addPurgeMethods() {
	if CheckPurgeable(k.Name) == nil {
		k.Add(&Method{Name: PurgeMethod, Role: Write, Run: (*Turn).purge})
		k.Add(&Method{Name: PurgeQuery, Role: Query, Run: (*Turn).purgeStatus})
		k.Add(&Method{Name: ResumePurgeMethod, Run: (*Turn).resumePurge})
	}
}

func (t *Turn) purge() *durablepb.Outcome {
	t.removed = shardstate.AllParts
	return OK(nil)
}

func (t *Turn) purgeStatus() *durablepb.Outcome { return OK(t.timer(purgeTimer).GetData()) }

// unfinishedPurge returns the progress of a purge that an earlier turn has begun, or nil.
func (t *Turn) unfinishedPurge() *durablepb.Purge {
	timer, ok := t.Record.Timer(purgeTimer)
	if !ok {
		return nil
	}
	in, _ := DecodeInvocation(timer.Msg.Data)
	return in.Purge
}

// PurgesReplies reports whether an unfinished purge would also remove a reply that is stored now.
func (t *Turn) PurgesReplies() bool {
	return shardstate.Parts(t.unfinishedPurge().GetPending()).Has(shardstate.RepliesPart)
}

// IsPurgedOutcome reports whether the turn's request is the outcome of a purged task. number is that of its
// send, which comes from the entity's own shard.
func (t *Turn) IsPurgedOutcome(number uint64) bool {
	return isTaskOutcome(t.In) && number <= t.unfinishedPurge().GetLastSend()
}

// beginPurge removes the history and the earlier tasks, and as much of the other parts as fits into the turn.
func (t *Turn) beginPurge() {
	t.useReserveForDeletion()
	t.ErasesHistory = true
	for _, e := range t.Events {
		e.Keep = 0
	}
	t.purgeTasks()
	err := t.Storage.Sync(t.Context)
	if err == nil {
		err = t.advancePurge(&durablepb.Purge{Pending: uint32(shardstate.AllParts), LastSend: t.Shard.LastSent(), KeptKey: t.Key})
	}
	if err != nil {
		t.Abort(storeFailed("purge the entity: %v", err))
	}
}

// purgeTasks removes the tasks of earlier turns, and releases their permits.
func (t *Turn) purgeTasks() {
	for _, stored := range t.Record.Timers {
		current := t.timer(stored.Name)
		if current == nil || !stored.IsTask() {
			continue
		}
		before, _ := DecodeInvocation(stored.Msg.Data) // a limit recovers the permit of a damaged task itself
		after, _ := DecodeInvocation(current.Data)
		if before.TaskKey == after.TaskKey { // otherwise this turn has reused the name
			t.removeTimer(stored.Name)
			t.releasePermit(before)
			t.PurgedTasks = append(t.PurgedTasks, stored.Name)
		}
	}
}

func (t *Turn) resumePurge() *durablepb.Outcome {
	t.passive, t.UsesReserve = true, true
	err := t.Storage.Sync(t.Context)
	if p := t.unfinishedPurge(); err == nil && p != nil {
		err = t.advancePurge(p)
	}
	if err != nil {
		return Refused("purge the entity: %v", err)
	}
	return OK(nil)
}

// advancePurge removes a page of replies and one of parked sends, and records what is left.
func (t *Turn) advancePurge(p *durablepb.Purge) error {
	replies, err := t.purgeReplies(p)
	if err != nil {
		return err
	}
	pending := replies | t.purgeParked(p) | t.awaitedOutcomes(p)
	p.Pending = uint32(pending)
	switch pending {
	case 0:
		t.removeTimer(purgeTimer)
	case shardstate.TasksPart: // the turn of the last outcome ends the purge; the timer is a safeguard
		t.putTimer(purgeTimer, ResumePurgeMethod, t.Now().Add(time.Minute), &durablepb.Invocation{Purge: p})
	default:
		p.Pages++
		t.putTimer(purgeTimer, ResumePurgeMethod, t.Now(), &durablepb.Invocation{Purge: p})
	}
	return nil
}

func (t *Turn) purgeReplies(p *durablepb.Purge) (pending shardstate.Parts, err error) {
	if !shardstate.Parts(p.Pending).Has(shardstate.RepliesPart) {
		return 0, nil
	}
	page, err := t.Storage.Replies(t.Context, shardstate.ReplyPosition{Bucket: p.AfterBucket, Key: p.AfterKey})
	if err != nil {
		return 0, err
	}
	t.PurgedReplies = slices.DeleteFunc(page.Replies, func(r shardstate.StoredReply) bool { return r.Key == p.KeptKey })
	p.AfterBucket, p.AfterKey = page.End.Bucket, page.End.Key
	if page.More {
		return shardstate.RepliesPart, nil
	}
	return 0, nil
}

func (t *Turn) purgeParked(p *durablepb.Purge) (pending shardstate.Parts) {
	sends := t.Shard.ParkedBy(shardstate.Key{Kind: t.Kind.Name, ID: t.ID}, p.LastSend, parkedPageSize)
	for _, s := range sends {
		t.PurgedParked = append(t.PurgedParked, &durablepb.Confirmed{Id: s.Id, Number: s.Number})
	}
	if len(sends) == parkedPageSize {
		return shardstate.ParkedPart
	}
	return 0
}

// awaitedOutcomes looks for outcomes of purged tasks, other than the one that has caused this turn.
func (t *Turn) awaitedOutcomes(p *durablepb.Purge) (pending shardstate.Parts) {
	for _, s := range t.Storage.LocalSends() {
		if in, _ := DecodeInvocation(s.Data); s.Number <= p.LastSend && isTaskOutcome(in) && in.TaskKey != t.In.TaskKey {
			return shardstate.TasksPart
		}
	}
	return 0
}

// IsPurgedKey reports whether a call has failed because it repeats a key from before a purge.
// A caller keeps only the text of an unknown outcome.
func IsPurgedKey(o *durablepb.Outcome) bool {
	return o.GetStatus() == durablepb.Outcome_UNKNOWN && o.GetText() == shardstate.PurgedOutcome.Text
}
