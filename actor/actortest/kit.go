package actortest

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

// Patience is how long expectations such as [Probe.Want] wait, in virtual time.
const Patience = 3 * time.Second

// expectTimeout is when an expectation fails. It is just after Patience, since of two timers that
// are due at one moment either may fire first.
const expectTimeout = Patience + time.Nanosecond

// closeTimeout is how long actors may take to stop at the end, in virtual time.
const closeTimeout = time.Minute

// throughput is how many messages an actor handles before others get a turn.
const throughput = 300

// Kit holds one test's system and its recorded events. It also represents the test inside the
// bubble: use its Errorf and Fatalf, not those of the t passed to Run.
type Kit struct {
	testing.TB
	sys      *actor.System
	entities *entities
	log      eventLog
}

// Run calls f in a testing/synctest bubble with a fresh system. When f returns, all actors are
// stopped; the test fails if one does not stop, or if a goroutine leaks. The system's log is
// printed if the test fails.
func Run(t *testing.T, f func(k *Kit)) {
	t.Helper()
	// A goroutine a turn: unlike a pool, it needs no time to find out that an actor
	// blocks, so nothing is left undone when the bubble settles.
	run(t, pa.NewDefaultDispatcher(throughput), f)
}

// RunInline is like Run with a synchronous system. Tell handles the message and all resulting
// messages on the sender's goroutine, in a deterministic order. An actor that blocks also blocks
// its sender.
func RunInline(t *testing.T, f func(k *Kit)) {
	t.Helper()
	run(t, new(mailbox.Inline), f)
}

func run(t *testing.T, d pa.Dispatcher, f func(k *Kit)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		k := &Kit{TB: t, sys: newSystem(t, d)}
		k.entities = newEntities(k.sys)
		k.log.subscribe(k.sys)
		defer k.close()
		f(k)
	})
}

func newSystem(t testing.TB, d pa.Dispatcher) *actor.System {
	t.Helper()
	sys, err := actor.NewSystem(actor.Config{
		Name: "test", UID: 1, Small: true, Dispatcher: d,
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{ReplaceAttr: withoutTime})),
	})
	if err != nil {
		t.Fatalf("actortest: %v", err)
	}
	return sys
}

func withoutTime(groups []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey && len(groups) == 0 {
		return slog.Attr{}
	}
	return a
}

// close stops everything. A goroutine that is left then makes the bubble fail.
func (k *Kit) close() {
	k.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	if err := k.sys.Close(ctx); err != nil {
		k.Errorf("actortest: an actor is blocked: the system did not stop within %v: %v", closeTimeout, err)
	}
}

// System returns the system under test. It is closed when the test ends.
func (k *Kit) System() *actor.System { return k.sys }

// Settle waits until the system is idle. Every message is handled, except those for an actor that
// blocks, and every goroutine waits for a timer or for the test. Time does not pass meanwhile.
func (k *Kit) Settle() { synctest.Wait() }

// Advance advances virtual time by d and then calls [Kit.Settle]. Timers that are due within d fire
// at their scheduled times.
func (k *Kit) Advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// DeadLetters calls [Kit.Settle] and returns the messages that could not be delivered so far,
// oldest first.
func (k *Kit) DeadLetters() []*actor.DeadLetter {
	k.Settle()
	return k.log.deadLetters()
}

// Faults calls [Kit.Settle] and returns the failures of actors so far, oldest first.
func (k *Kit) Faults() []*actor.Fault {
	k.Settle()
	return k.log.faults()
}

// Spawn starts an anonymous actor. To choose a name or a parent, use [actor.Spawn].
func Spawn[M any](k *Kit, new func() actor.Behavior[M], opts ...actor.SpawnOption) actor.Ref[M] {
	k.Helper()
	ref, err := actor.Spawn(k.sys, "", new, opts...)
	if err != nil {
		k.Fatalf("actortest: %v", err)
	}
	return ref
}

// Ask sends e and returns the reply. The test fails unless an R arrives within Patience. Use
// actor.Ask to test errors.
func Ask[R any](k *Kit, e actor.Envelope) R {
	k.Helper()
	ctx, cancel := context.WithTimeout(k.Context(), expectTimeout)
	defer cancel()
	r, err := actor.Ask[R](ctx, e)
	if err != nil {
		k.Fatalf("Ask: %v%s", err, k.log.hints())
	}
	return r
}

// Stop lets an actor handle its queued messages and waits until it has stopped. The test fails if
// that takes longer than Patience, or if work remains unfinished: see [actor.Stop].
func (k *Kit) Stop(who actor.Addressable) {
	k.Helper()
	ctx, cancel := context.WithTimeout(k.Context(), expectTimeout)
	defer cancel()
	if err := actor.Stop(ctx, who); err != nil {
		k.Fatalf("Stop: %v", err)
	}
}
