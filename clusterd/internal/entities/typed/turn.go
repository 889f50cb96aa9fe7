package typed

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Limits of one turn.
const (
	// MaxBytes bounds a request, and everything that one turn stores, including its reply.
	MaxBytes = 3 << 20
	// MaxPayload bounds the request of a timer, a send or a task, and the result of a task. A failure or
	// an outcome that carries them therefore always fits into one turn.
	MaxPayload = 1 << 20
)

// Turn is one run of a handler. It works on a copy of the entity, and changes nothing until the
// runtime commits its [Turn.Change]. It is not safe for concurrent use.
type Turn struct {
	Context context.Context
	System  *actor.System
	Clock   *Clock            // of that system
	Shard   *shardstate.State // the committed state of the entity's shard
	Kind    *Kind
	ID      string
	Record  shardstate.Record     // the entity before the turn; it must not be modified
	In      *durablepb.Invocation // the request
	Key     string                // the name under which a call stores its idempotency key, or ""
	Origin  caps.Origin
	Due     time.Time         // the planned time, if a timer has fired
	Trace   map[string]string // passed on to sends and tasks

	Items   items.Store // has the items of Record.Maps; nil in a turn that runs on the shard actor
	Storage Storage     // nil there too, and in a turn whose effects are discarded
	Indexer Indexer

	// Spare may be nil. WantsSpare is set while a function runs that is followed by another reader of the same state.
	Spare      *SpareState
	WantsSpare bool

	Effects
}

// SpareState lets a guard and its handler, or the functions of several indexes, get their copies of a state from
// one decoding.
type SpareState struct {
	Stored []byte
	Value  any // points to the decoded form of Stored; no user code has seen it
}

// Effects is what a turn has done so far.
type Effects struct {
	// Err is the first mistake of the handler. It fails the turn.
	Err error
	// AfterCommit holds functions to call once the turn is committed.
	AfterCommit []func()
	// Publishes is set if one of those functions publishes to a topic.
	Publishes bool
	// Unparked is the parked send that the turn removes, or nil.
	Unparked *durablepb.Confirmed
	// Parked is the send that the turn parks, or nil.
	Parked   *durablepb.Parked
	ParkedID string
	// Reminders holds the grants that the turn repeats.
	Reminders []*durablepb.Send
	// PlansTick means that the turn computes the next tick of a repeating timer.
	PlansTick bool
	// UsesReserve means that the turn's sends conclude earlier work, and may use the reserves of the outbox
	// and the disk.
	UsesReserve bool
	FeedEffects
	DeletionEffects

	state     []byte                  // nil if unchanged
	timers    shardstate.TimerChanges // a timer that is set has Seq 1 until the runtime numbers it
	sends     []*durablepb.Send
	sendBytes int
	maps      *items.Draft   // nil until it is needed
	deferred  deferredWrites // that maps lacks
	passive   bool           // the turn does not postpone the entity's expiry

	usesAfterFailure int // of its maps
}

// Now returns the time on the wall clock.
func (t *Turn) Now() time.Time { return t.Clock.Wall(time.Now()) }

// Fail records a mistake, and reports whether the turn has failed. err may be nil.
func (t *Turn) Fail(err error) bool {
	if t.Err == nil {
		t.Err = err
	}
	return t.Err != nil
}

// aborted is a failure that keeps its class.
type aborted struct{ outcome *durablepb.Outcome }

func (a aborted) Error() string { return a.outcome.Text }

// Abort is like Fail, for a failure that may be retryable.
func (t *Turn) Abort(failure *durablepb.Outcome) { t.Fail(aborted{failure}) }

// Run calls a handler, and if that succeeds, updates the entity's indexes and concludes any deletion. A recorded
// failure replaces the handler's outcome. An abort also replaces its panic, which a missing item may have caused.
func (t *Turn) Run(handler func(*Turn) *durablepb.Outcome) (outcome *durablepb.Outcome) {
	defer func() {
		t.deferred = deferredWrites{} // a panic must not leave reads to the shard actor
		if a, ok := t.Err.(aborted); ok {
			_ = recover()
			outcome = a.outcome
		} else if t.Err != nil {
			outcome = Failed(t.Err)
		}
	}()
	outcome = handler(t)
	t.flushWrites()
	if outcome.Status == durablepb.Outcome_OK && t.Err == nil {
		updateIndexes(t)
		if t.ErasesHistory {
			t.removeTimer(deletionMark)
		}
		if t.Deleted() && t.Storage != nil {
			t.concludeDeletion()
		}
	}
	return outcome
}

// Maps returns the entity's maps as the turn has left them so far.
func (t *Turn) Maps() *items.Draft {
	if t.maps == nil {
		t.maps = items.NewDraft(&t.Record, t.Items)
	}
	t.flushWrites()
	return t.maps
}

// SetState replaces the entity's state.
func (t *Turn) SetState(version int, data []byte) {
	t.state = append(binary.AppendUvarint(make([]byte, 0, 1+len(data)), uint64(version)), data...)
}

// Change returns the turn's effects on the shard, or nil if it has none. The caller numbers the
// timers and sends.
func (t *Turn) Change() *durablepb.Change {
	ch := &durablepb.Change{Kind: t.Kind.Name, Id: t.ID, Replace: t.state != nil, State: t.state, Sends: t.sends}
	if t.Deleted() {
		t.timers.RemoveFunc(&t.Record, t.deletesTimer)
		ch.Replace, ch.State = len(t.Record.State) > 0, nil
		t.Maps().ClearAll()
	}
	if t.maps != nil {
		ch.Maps = t.maps.Changes()
	}
	ch.Timers = t.timers.List()
	if existed := t.Record.State != nil || len(t.Record.Timers)+len(t.Record.Maps) > 0; existed && !t.hasData() && t.timers.Count(&t.Record) == 0 {
		ch.Delete, ch.Replace, ch.Timers = true, false, nil
	}
	if !ch.Delete && !ch.Replace && len(ch.Timers)+len(ch.Sends)+len(ch.Maps) == 0 && t.Unparked == nil && !t.changesFeed() {
		return nil
	}
	return ch
}

// hasData reports whether the entity has a state or items after the turn.
func (t *Turn) hasData() bool {
	return !t.Deleted() && (len(t.state)+len(t.Record.State) > 0 || !t.Maps().Empty())
}

func checkPayload(request []byte) error {
	if len(request) > MaxPayload {
		return fmt.Errorf("the request of a timer, send or task has %d bytes; the limit is %d", len(request), MaxPayload)
	}
	return nil
}

// DecodeInvocation decodes the data of a timer or a send. It returns an empty invocation with an error.
func DecodeInvocation(data []byte) (*durablepb.Invocation, error) {
	in := new(durablepb.Invocation)
	if err := proto.Unmarshal(data, in); err != nil {
		return new(durablepb.Invocation), fmt.Errorf("decode stored invocation: %w", err)
	}
	return in, nil
}
