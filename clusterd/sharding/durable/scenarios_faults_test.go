package durable_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// slate stands between a logbook and its reader in TestRandomizedScenarios. It keeps lines as a logbook does,
// with a timer for each, but some lines delete it while timers and messages are pending.
type slate struct {
	journal
	load  *load
	large bool // its snapshots go in three parts
}

// wipes tells whether a line deletes the slate.
func wipes(line string) bool {
	n, _ := strconv.Atoi(line)
	return n%9 == 8
}

func (e *slate) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	line, rings := strings.CutPrefix(m.Value, "+")
	switch {
	case line == "":
	case rings && !slices.Contains(split(e.text), line):
		c.Then(func() { e.load.t.Errorf("the timer of line %s rings in a slate that lacks it", line) })
	case !rings:
		if wipes(line) {
			c.Delete()
		}
		err := errors.Join(c.After(time.Second, line, wrapperspb.String("+"+line)), c.Send(Reader.Ref(c.System(), "of "+c.ID()), m))
		if err == nil && e.large {
			err = c.Persist(wrapperspb.Bytes(make([]byte, 70<<10))) // so that the next snapshot is due soon
		}
		if err != nil {
			return err
		}
	}
	return e.journal.Receive(c, m)
}

func (e *slate) Apply(ev proto.Message) error {
	if _, filler := ev.(*wrapperspb.BytesValue); filler {
		return nil
	}
	return e.journal.Apply(ev)
}

// Snapshot repeats the text in a large slate, so that parts of different snapshots do not fit together.
func (e *slate) Snapshot() (proto.Message, error) {
	text, times := []byte(e.text+"|"), 1
	if e.large {
		times = 260 << 10 / len(text)
	}
	return wrapperspb.Bytes(bytes.Repeat(text, times)), nil
}

func (e *slate) Restore(m proto.Message) error {
	text, _, _ := bytes.Cut(m.(*wrapperspb.BytesValue).Value, []byte("|"))
	e.text = string(text)
	if want, _ := e.Snapshot(); !proto.Equal(m, want) {
		e.load.t.Errorf("the snapshot of the slate %q is damaged", text)
	}
	return nil
}

// checkSlate waits until a slate has the lines since the last one that deleted it, and their timers.
func (l *load) checkSlate(id string, lines []string) {
	var want, got []string
	for _, line := range lines {
		if want = append(want, line, "+"+line); wipes(line) {
			want = nil
		}
	}
	slices.Sort(want)
	for range 50 {
		text, err := durable.Ask[*wrapperspb.StringValue](l.t.Context(), durable.Ref(l.way(0), l.slate, "for "+id).With(wrapperspb.String("")))
		if got = slices.Sorted(slices.Values(split(text.GetValue()))); err == nil && slices.Equal(got, want) {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	l.t.Errorf("the slate for %s has %v, want %v", id, got, want)
}

// unruly is the part of TestRandomizedScenarios whose handlers are slow, hang, panic and fail, and get more calls
// than they can handle. Its entities share their shards with the logbooks, which must keep their
// promises. Its own promises are:
//
//   - An acknowledged call is stored once, a failed or refused one never, and any other at most once.
//   - The timer of each stored call takes effect once, though its first attempts fail.
//   - A timer that is due when a call is made is attempted before that call.
//   - Without a fault in the cluster, no tell to an unbounded queue is lost.
type unruly struct {
	load *load
	rnd  *rand.Rand
	kind durable.Kind[*wrapperspb.StringValue]

	mu       sync.Mutex
	attempts map[string]int   // by message
	outcomes map[string]error // by message
}

const (
	unrulyEntities = 3
	unrulyTimer    = 500 * time.Millisecond
)

var errTold = errors.New("a tell has no outcome")

func newUnruly(l *load, rnd *rand.Rand) *unruly {
	u := &unruly{load: l, rnd: rnd, attempts: map[string]int{}, outcomes: map[string]error{}}
	u.kind = durable.Kind[*wrapperspb.StringValue]{
		Name: "unruly", MaxQueue: 10 * rnd.IntN(2), Remember: rnd.IntN(2) == 0,
		New: func(string) durable.Behavior[*wrapperspb.StringValue] {
			return &unrulyEntity{unruly: u, state: structpb.Struct{Fields: map[string]*structpb.Value{}}}
		},
	}
	return u
}

// attempt adds n to the attempts of a message, and returns the sum.
func (u *unruly) attempt(message string, n int) int {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.attempts[message] += n
	return u.attempts[message]
}

// unrulyEntity counts each of its messages, which have the form "action sentAt serial". A timer's
// message is that of its call after "timer ". The due time of a pending timer is stored under "due "
// and that message.
type unrulyEntity struct {
	*unruly
	state structpb.Struct
}

func (e *unrulyEntity) State() proto.Message { return &e.state }

// pending yields the message and due time of each timer that has not taken effect.
func (e *unrulyEntity) pending(yield func(string, time.Time) bool) {
	for field, v := range e.state.Fields {
		if timer, ok := strings.CutPrefix(field, "due "); ok && !yield(timer, time.UnixMilli(int64(v.GetNumberValue()))) {
			return
		}
	}
}

// Started sets the pending timers again, which must neither lose nor repeat them.
func (e *unrulyEntity) Started(c *durable.Context) (err error) {
	for timer, due := range e.pending {
		err = errors.Join(err, c.At(due, timer, wrapperspb.String(timer)))
	}
	return err
}

func (e *unrulyEntity) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if m.Value == "" {
		c.Reply(&e.state)
		return nil
	}
	first := e.attempt(m.Value, 1) == 1
	e.state.Fields[m.Value] = structpb.NewNumberValue(e.state.Fields[m.Value].GetNumberValue() + 1)
	words := strings.Fields(m.Value)
	switch words[0] {
	case "timer":
		if delete(e.state.Fields, "due "+m.Value); first && words[1] == "flaky" {
			return errors.New("first attempt")
		}
		return nil
	case "fail":
		return errors.New("failed")
	case "panic":
		panic("panicked")
	case "slow":
		time.Sleep(15 * time.Millisecond)
	case "hang":
		if first {
			time.Sleep(2 * time.Second)
		}
	}
	sentAt, err := strconv.ParseInt(words[1], 10, 64)
	for timer, due := range e.pending {
		if due.UnixMilli() <= sentAt && e.attempt(timer, 0) == 0 {
			e.load.t.Errorf("%q has overtaken %q, which was due at %d", m.Value, timer, due.UnixMilli())
		}
	}
	timer, due := "timer "+m.Value, time.Now().Add(unrulyTimer).UnixMilli()
	e.state.Fields["due "+timer] = structpb.NewNumberValue(float64(due))
	c.Reply(m)
	return errors.Join(err, c.At(time.UnixMilli(due), timer, wrapperspb.String(timer)))
}

// burst makes more calls to one entity than it can answer in time, and waits until it has caught up.
func (u *unruly) burst(n *clusterd.Node, turn int) error {
	rnd := u.rnd
	ref := durable.Ref(n, u.kind, fmt.Sprint(rnd.IntN(unrulyEntities)))
	var callers sync.WaitGroup
	hang := rnd.IntN(40)
	for i := range 20 {
		action := []string{"slow", "slow", "slow", "slow", "flaky", "tell", "tell", "fail", "panic"}[rnd.IntN(9)]
		if i == hang {
			action = "hang"
		}
		m := wrapperspb.String(fmt.Sprintf("%s %d %d.%d", action, time.Now().UnixMilli(), turn, i))
		callers.Go(func() {
			err := errTold
			if action == "tell" {
				ref.Tell(m)
			} else {
				_, err = durable.Ask[any](u.load.t.Context(), ref.With(m).Within(100*time.Millisecond))
			}
			u.mu.Lock()
			defer u.mu.Unlock()
			u.outcomes[m.Value] = err
		})
	}
	callers.Wait()
	_, err := durable.Ask[any](u.load.t.Context(), ref.With(wrapperspb.String("")).Within(5*time.Second))
	if errors.Is(err, durable.ErrFull) && u.kind.MaxQueue > 0 {
		time.Sleep(3 * time.Second)
		return nil
	}
	return err
}

// check holds the entities to their promises, once the load has stopped.
func (u *unruly) check(k *clustertest.Kit) {
	stored := map[string]*structpb.Value{}
	for _, id := range sharding.Numbered(unrulyEntities) {
		state, err := durable.Ask[*structpb.Struct](k.T.Context(), durable.Ref(u.load.way(0), u.kind, id).With(wrapperspb.String("")))
		if err != nil {
			k.T.Fatalf("unruly entity %s: %v", id, err)
		}
		maps.Copy(stored, state.Fields)
	}
	for m, err := range u.outcomes {
		count, timers := stored[m].GetNumberValue(), stored["timer "+m].GetNumberValue()
		must := err == nil || err == errTold && u.kind.MaxQueue == 0 && !u.load.harmed.Load()
		mustNot := errors.Is(err, durable.ErrNotDone) || strings.HasPrefix(m, "fail") || strings.HasPrefix(m, "panic")
		if count > 1 || timers != count || must && count == 0 || mustNot && count > 0 {
			k.T.Errorf("%q took effect %v times and its timer %v times, after the outcome %v", m, count, timers, err)
		}
	}
}
