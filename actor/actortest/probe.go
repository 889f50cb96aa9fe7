package actortest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/actor"
)

// Probe is an actor that records the messages it receives so that the test can inspect them. It
// stands in for a peer of the actor under test.
type Probe[M any] struct {
	k         *Kit
	ref       actor.Ref[M]
	cmp       cmp.Options
	lastAsker actor.Replier // of the message taken last

	in inbox[M]
}

// NewProbe starts a probe. opts extend Want's comparison, which includes unexported fields,
// compares refs by text, and compares proto messages with proto.Equal.
func NewProbe[M any](k *Kit, opts ...cmp.Option) *Probe[M] {
	k.Helper()
	p := &Probe[M]{k: k, cmp: append(defaultCmpOptions(), opts...)}
	p.in.changed, p.in.watched = make(chan struct{}, 1), map[string]*actor.Gone{}
	// The behavior takes any message, so that the test can tell it whom to watch.
	ref := Spawn(k, func() actor.Behavior[any] { return &recorder[M]{in: &p.in} })
	p.ref = actor.RefOf[M](k.sys, ref.PID())
	return p
}

// Ref returns the probe's ref.
func (p *Probe[M]) Ref() actor.Ref[M] { return p.ref }

// Want takes the next message and compares it with m. The test fails if it differs or none arrives
// within Patience.
func (p *Probe[M]) Want(m M) {
	p.k.Helper()
	got, ok := p.receive()
	if !ok {
		p.k.Fatalf("Want: no message arrived within %v\nwant %s%s", Patience, formatMessage(m), p.k.log.hints())
	}
	if diff := cmp.Diff(m, got, p.cmp); diff != "" {
		p.k.Fatalf("Want: unexpected message (-want +got):\n%s%s", diff, p.formatQueued())
	}
}

// WantAll takes the next len(ms) messages and compares them with ms, ignoring order. Use it for
// messages from different senders.
func (p *Probe[M]) WantAll(ms ...M) {
	p.k.Helper()
	missing := slices.Clone(ms)
	for len(missing) > 0 {
		got, ok := p.receive()
		if !ok {
			p.k.Fatalf("WantAll: received %d of %d messages, then none within %v\nmissing%s%s",
				len(ms)-len(missing), len(ms), Patience, formatList(missing), p.k.log.hints())
		}
		i := slices.IndexFunc(missing, func(want M) bool { return cmp.Equal(want, got, p.cmp) })
		if i < 0 {
			p.k.Fatalf("WantAll: got %s\nwant one of%s%s", formatMessage(got), formatList(missing), p.formatQueued())
		}
		missing = slices.Delete(missing, i, i+1)
	}
}

// Next takes the next message. The test fails if none arrives within Patience.
func (p *Probe[M]) Next() M {
	p.k.Helper()
	m, ok := p.receive()
	if !ok {
		p.k.Fatalf("Next: no message arrived within %v%s", Patience, p.k.log.hints())
	}
	return m
}

// WantNone advances virtual time by d, and fails the test if a message is already queued or arrives
// during that time. If d is zero, it only waits until the system is idle before checking.
func (p *Probe[M]) WantNone(d time.Duration) {
	p.k.Helper()
	came := func() bool {
		p.k.Settle()
		return p.in.len() > 0
	}
	if p.in.await(d, came) {
		p.k.Fatalf("WantNone: got %d%s", p.in.len(), p.formatQueued())
	}
}

// Watch makes the probe watch an actor, for WantTerminated.
func (p *Probe[M]) Watch(who actor.Addressable) {
	p.k.Helper()
	switch pid := who.PID(); {
	case pid == nil:
		p.k.Fatalf("Watch: cannot watch the zero Ref")
	case pid.Address == actor.EntityAddress:
		p.k.Fatalf("Watch: %s is an entity, which cannot be watched", refText(who))
	}
	p.in.addWatch(refText(who))
	actor.RefOf[any](p.k.sys, p.ref.PID()).Tell(watch{who})
	p.k.Settle()
}

// WantTerminated waits until an actor has terminated, and returns the notification. It watches the
// actor if Watch has not been called; one that has stopped before then counts as well. The test
// fails if the actor still runs after Patience.
func (p *Probe[M]) WantTerminated(who actor.Addressable) actor.Gone {
	p.k.Helper()
	if who.PID() == nil || !p.in.isWatched(refText(who)) {
		p.Watch(who)
	}
	var gone actor.Gone
	if !p.in.await(expectTimeout, func() (ok bool) { gone, ok = p.in.popGone(refText(who)); return ok }) {
		p.k.Fatalf("WantTerminated: %s is still running after %v%s", refText(who), Patience, p.formatQueued())
	}
	return gone
}

// Reply replies to the most recently taken message. Only the first reply is delivered.
func (p *Probe[M]) Reply(answer any) { p.lastAsker.Reply(answer) }

// Fail replies to the most recently taken message with an *actor.Failure.
func (p *Probe[M]) Fail(err error) { p.lastAsker.Fail(err) }

// receive waits for a message for up to Patience.
func (p *Probe[M]) receive() (M, bool) {
	var m received[M]
	came := p.in.await(expectTimeout, func() (ok bool) { m, ok = p.in.pop(); return ok })
	if came {
		p.lastAsker = m.asker
	}
	return m.msg, came
}

// formatQueued lists the unread messages for the text of a test failure.
func (p *Probe[M]) formatQueued() string {
	p.k.Settle()
	if all := p.in.list(); len(all) > 0 {
		return "\nqueued" + formatList(all)
	}
	return "\nqueued: nothing"
}

func formatList[M any](ms []M) string {
	var b strings.Builder
	for i, m := range ms {
		fmt.Fprintf(&b, "\n\t%d: %s", i+1, formatMessage(m))
	}
	return b.String()
}

func refText(who actor.Addressable) string {
	return actor.RefOf[any](who.System(), who.PID()).String()
}
