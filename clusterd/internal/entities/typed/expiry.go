package typed

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// expiryTimer is the name of the timer that deletes an idle entity.
const expiryTimer = "\x00expiry"

// expiresHistory reports whether the expiry of an entity erases its history.
func (k *Kind) expiresHistory() bool {
	return k.ExpireAfter > 0 && (k.History > 0 || k.History == shardstate.KeepAll && k.PurgeOnDelete)
}

// Touch postpones the entity's expiry.
func (t *Turn) Touch() {
	switch {
	case t.passive || t.Deleted():
	case t.Kind.ExpireAfter == 0:
		// The timer of another program does not record this use, and would delete too early if that program returned.
		if t.HasTimer(expiryTimer) {
			t.removeTimer(expiryTimer)
		}
	case t.hasData():
		t.postponeExpiry(false)
	case t.Kind.expiresHistory():
		t.touchHistory()
	}
}

// BeginExpiry is like Touch for the turn of a timer, which does not count as use.
func (t *Turn) BeginExpiry() {
	if len(t.Record.State)+len(t.Record.Maps) == 0 && (t.hasData() || len(t.Events) > 0 && !t.HasTimer(expiryTimer)) {
		t.Touch()
	}
}

// touchHistory is Touch for an entity without a state or items.
func (t *Turn) touchHistory() {
	stored, expires := t.Record.Timer(expiryTimer)
	historyOnly := true
	if expires {
		in, _ := DecodeInvocation(stored.Msg.Data)
		historyOnly = in.HistoryOnly
	}
	if len(t.Events) > 0 || expires && !t.ErasesHistory {
		t.postponeExpiry(historyOnly)
	} else if historyOnly {
		t.removeTimer(expiryTimer)
	}
}

// postponeExpiry sets the timer a sixteenth later than necessary, so that most turns need not write it.
func (t *Turn) postponeExpiry(historyOnly bool) {
	idle, now := t.Kind.ExpireAfter, t.Now()
	usedUntil := now.Add(idle / 16)
	due := usedUntil.Add(idle)
	if old := t.timer(expiryTimer); old != nil && old.Due >= shardstate.Nanos(now.Add(idle)) && old.Due <= shardstate.Nanos(due) {
		// A timer from a longer setting can be due at the right time without covering this use.
		if in, _ := DecodeInvocation(old.Data); in.Since >= now.UnixNano() {
			return
		}
	}
	t.putTimer(expiryTimer, expireMethod, due, &durablepb.Invocation{Since: usedUntil.UnixNano(), HistoryOnly: historyOnly})
}

// expireHistoryLater lets the expiry timer outlive a deletion, which postpones it only if it emits events.
func (t *Turn) expireHistoryLater() {
	if len(t.Events) > 0 || !t.HasTimer(expiryTimer) {
		t.postponeExpiry(true)
	}
	timer := t.timer(expiryTimer)
	in, _ := DecodeInvocation(timer.Data)
	in.HistoryOnly, t.keepsExpiry = true, true
	t.putTimer(expiryTimer, expireMethod, time.Unix(0, timer.Due), in)
}

// expire handles the expiry timer. The kind's setting may have changed since the timer was set.
func (t *Turn) expire() *durablepb.Outcome {
	idle := t.Kind.ExpireAfter
	version, _ := shardstate.SplitState(t.Record.State)
	switch due := time.Unix(0, t.In.Since).Add(idle); {
	case version > t.Kind.Versions[0]:
		return Refused("the stored state has version %d, whose expiry this node does not know", version)
	case idle == 0:
	case due.After(t.Now()):
		t.putTimer(expiryTimer, expireMethod, due, t.In)
	case slices.ContainsFunc(t.Record.Timers, (*shardstate.Timer).IsTask):
		t.Touch()
	default:
		t.ErasesHistory = t.Kind.expiresHistory()
		if !t.In.HistoryOnly || t.hasData() || t.Kind.PurgeOnDelete {
			t.Delete()
		}
	}
	return OK(nil)
}
