package router

import (
	"context"
	"errors"
	"fmt"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

const (
	// storeTimeout bounds a load, and one attempt of a write.
	storeTimeout = 5 * time.Second
	// writeRetryPause is the longest pause after a write that has failed.
	writeRetryPause = time.Second
	// wakeMargin is the time for a write. A running entity postpones its wake within that and its interval.
	wakeMargin = 2 * time.Second
)

// saver keeps the copy of one run of an entity up to date. Any call of the actor may change the state, so it
// schedules a check, which encodes the state and the timers. If they differ from the copy, they are written in the
// background, one write at a time. A saver is owned by the entity's goroutine.
type saver struct {
	touched bool // the actor was called since the last check, or that check has to be repeated
	writing bool // a background write is under way
	rewake  bool // the time of the wake must be written, even if nothing has changed
	ended   bool // the run is over

	entity *entity
	kind   *kind
	copy   Copy
	ledger ledger
	state  any       // points to the state of the behavior; nil if none runs
	frozen *encoded  // what the last behavior has left, until the next has started; may be nil
	epoch  time.Time // timers are compared by their distance from it

	touchedAt time.Time
	checkAt   time.Time
	timer     *time.Timer   // for checkAt; nil before its first use
	lastWrite chan struct{} // closed when the write that the stop waits for has ended; may be nil
}

// encoded is the state and the timers of a behavior.
type encoded struct {
	Content
	sums sums
	due  time.Time // of the next timer
	err  error     // why it cannot be stored; the content is empty if it cannot be encoded either
}

// saverSignal is a system message that runs on the entity's goroutine. It does not wait for the mailbox or
// the lease: the token decides whether a write counts.
type saverSignal func()

// newSaver returns nil unless the entity's kind is saved.
func newSaver(e *entity) *saver {
	s := e.queue.slot
	if s.host.Saving == nil {
		return nil
	}
	return &saver{entity: e, kind: s.host, copy: s.host.Saving.Open(s.kind, e.queue.id, e.tokens.sys), epoch: time.Now()}
}

// touch precedes Started, and each message or callback. s may be nil.
func (s *saver) touch() {
	if s != nil && !s.touched {
		s.checkWithin(s.kind.Saving.Interval)
	}
}

// checkWithin schedules a check.
func (s *saver) checkWithin(d time.Duration) {
	if s.ended {
		return
	}
	now := time.Now()
	at := now.Add(d)
	at = at.Add(at.Truncate(d / 16).Sub(at.Round(0))) // so that the writes of many entities share a commit
	if !s.touched {
		s.touched, s.touchedAt, s.checkAt = true, now, at
		s.kind.unsaved.add(s, now)
	} else if at.Before(s.checkAt) {
		s.checkAt = at
	}
	s.startTimer()
}

func (s *saver) startTimer() {
	switch {
	case !s.touched || s.writing || s.ended:
	case s.timer == nil:
		s.timer = time.AfterFunc(time.Until(s.checkAt), func() { s.entity.Box.PostSystemMessage(saverSignal(s.check)) })
	default:
		s.timer.Reset(time.Until(s.checkAt))
	}
}

// handleWake answers a wake that has found the entity running. The copy repeats it until the next write.
func (s *saver) handleWake() {
	s.rewake = true
	s.touch()
}

func (s *saver) check() {
	if !s.touched || s.writing || s.ended {
		return
	}
	s.touched = false
	switch c := s.current(); {
	case c != nil && c.err != nil:
		s.noteFailure(c.err)
	case c == nil || c.sums == s.ledger.sums && !s.rewake:
		s.kind.unsaved.reset(s, time.Time{})
	default:
		w, of := s.begin(c), c.sums
		s.writing = true
		ctx := s.entity.tokens.waits.Load().ctx
		go func() {
			err := s.write(ctx, w)
			s.entity.Box.PostSystemMessage(saverSignal(func() {
				s.writing = false
				s.settle(w, of, err)
				s.startTimer()
			}))
		}()
	}
}

// current returns what the copy should hold, or nil if the entity has no state.
func (s *saver) current() *encoded {
	if s.state == nil {
		return s.frozen
	}
	c := new(encoded)
	if c.Version, c.State, c.err = s.encode(s.state); c.err == nil { // first, because it gives ids to the timers
		compared, _, _ := s.entity.SaveTimers(s.epoch)
		if compared != nil {
			c.Timers, c.due, _ = s.entity.SaveTimers(time.Now())
		}
		c.sums, c.err = sums{sumOf(c.State), sumOf(compared)}, s.copy.Fits(c.Content)
	}
	if c.err != nil {
		c.err = fmt.Errorf("%w: %w", ErrUnstorable, c.err)
	}
	return c
}

func (s *saver) encode(state any) (version int, data []byte, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return s.copy.Encode(state)
}

// grace is the time within which a running entity writes after one of its timers has fired.
func (s *saver) grace() time.Duration { return s.kind.Saving.Interval + wakeMargin }

func (s *saver) begin(c *encoded) Write {
	w := s.ledger.begin(c.Content, c.sums)
	w.WakeIn, s.rewake = min(max(time.Until(c.due), 0), maxWakeIn)+s.grace(), false
	return w
}

// maxWakeIn keeps a timer that stands for "never" from overflowing.
const maxWakeIn = 100 * 365 * 24 * time.Hour

// write may be called on any goroutine.
func (s *saver) write(ctx context.Context, w Write) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	err := s.copy.Write(ctx, w)
	if err == nil {
		s.kind.unsaved.noteCommit()
	}
	return err
}

// settle records the result of a write.
func (s *saver) settle(w Write, of sums, err error) {
	switch {
	case w.Fence != s.ledger.Fence || s.ended: // a later write, or a load, has overtaken it
	case err == nil && s.touched:
		s.ledger.confirm(of)
		s.kind.unsaved.reset(s, s.touchedAt)
	case err == nil:
		s.ledger.confirm(of)
		s.kind.unsaved.reset(s, time.Time{})
	case errors.Is(err, ErrReplaced):
		s.logReplaced()
		s.abandon()
		s.entity.PostSystemMessage(&pa.Stop{})
	default:
		s.rewake = true
		s.noteFailure(err)
		if !errors.Is(err, ErrUnstorable) {
			s.checkWithin(min(s.kind.Saving.Interval, writeRetryPause))
		}
	}
}

func (s *saver) logReplaced() {
	q := s.entity.queue
	s.entity.tokens.log.Warn("saved entity was replaced or deleted, and stops without saving", "kind", q.slot.kind, "id", q.id,
		"remedy", "none if its typed entity was deleted; otherwise look for a second cluster that uses the store")
}

func (s *saver) noteFailure(err error) {
	t, q := s.entity.tokens, s.entity.queue
	switch isFirst := s.kind.unsaved.fail(s); {
	case errors.Is(err, ErrUnstorable):
		t.log.Error("entity state cannot be saved", "kind", q.slot.kind, "id", q.id, "error", err,
			"remedy", "make the entity change its state; until then, a stop or crash returns it to its last save")
	case isFirst:
		t.log.Warn("entity state is not saved yet; retrying", "kind", q.slot.kind, "id", q.id, "error", err,
			"remedy", "restore the store before you stop this node; pandoctl status says what it lacks")
	}
}

// abandon gives up the state in memory. The next behavior loads the copy.
func (s *saver) abandon() {
	s.ledger, s.state, s.frozen = ledger{}, nil, nil
	s.kind.unsaved.reset(s, time.Time{})
	if kept := s.entity.state; kept.GetType() != "" {
		kept.Saved = new(shardpb.Saved)
	}
}

// holdsUpPassivation reports whether stopping the entity might lose something, or a timer would start it again
// within an interval. s may be nil.
func (s *saver) holdsUpPassivation() bool {
	if s == nil {
		return false
	}
	if s.kind.unsaved.has(s) {
		return true
	}
	e := s.entity
	timers, due, complete := e.SaveTimers(s.epoch)
	if timers != nil && time.Until(due) <= s.kind.Saving.Interval {
		return true
	}
	return s.kind.Saving.KeepLive && (!complete || e.HasLiveParts() || e.hasSubscriptions())
}

var (
	errNotSaved     = errors.New("saved: the actor is not a running entity of a kind with the option saved.Every")
	errBecomeIsLost = errors.New("sharding: Become in a saved entity: the new behavior could not be saved, so keep the phase in State")
)

// SaveNow saves the entity whose Context.Self is pid, or deletes its copy, and waits for the commit. It is called
// by the behavior.
func SaveNow(ctx context.Context, sys *actor.System, pid *pa.PID, delete bool) error {
	var s *saver
	if e, ok := sys.ServiceHandle().CustomMailbox(pid).(*entity); ok {
		s = e.queue.saver
	}
	switch {
	case s == nil || s.ended || s.state == nil && s.ledger.Token != 0:
		return errNotSaved
	case s.state == nil:
		return ErrReplaced
	case delete:
		return s.deleteNow(ctx)
	}
	return s.saveNow(ctx)
}

func (s *saver) saveNow(ctx context.Context) error {
	c := s.current()
	if c.err != nil {
		return c.err // the next check reports it
	}
	if !s.ledger.stored {
		s.ledger.sums.state = 0 // the constructor may not make the same state again
	}
	if c.sums == s.ledger.sums {
		return nil
	}
	w := s.begin(c)
	err := s.write(ctx, w)
	s.touchedAt = time.Now()
	s.settle(w, c.sums, err)
	return err
}

func (s *saver) deleteNow(ctx context.Context) error {
	w := s.ledger.beginDelete()
	err := s.write(ctx, w)
	if err == nil {
		s.abandon()
	} else {
		s.settle(w, sums{}, err)
	}
	return err
}
