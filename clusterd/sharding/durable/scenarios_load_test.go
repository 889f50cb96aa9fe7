package durable_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// load is what the entities of TestRandomizedScenarios do, and what they promise:
//
//   - A logbook has each line that it has acknowledged, once, and none that was not done. At Async
//     that holds until the first fault.
//   - Until then each ask is answered, and each listing has all logbooks once.
//   - For each line one timer rings, and the reader gets one message, in order, by way of a [slate].
//   - An entity that is not durable gets each line at least once, for the first time in order.
//   - What is to run without a message runs in one place.
type load struct {
	t       *testing.T
	logbook durable.Kind[*wrapperspb.StringValue]
	slate   durable.Kind[*wrapperspb.StringValue]
	unruly  *unruly
	gossips bool                             // logbooks tell an entity that is not durable
	ways    atomic.Pointer[[]*clusterd.Node] // by which to ask
	harmed  atomic.Bool                      // there was a fault

	light      atomic.Bool  // calls are rare, which makes long waits cheap
	noteSerial atomic.Int64 // the last id that a [probe] has tried

	mu       sync.Mutex
	outcomes map[string][]error           // by logbook: of each line
	runs     map[string][]context.Context // by logbook: of each start
	told     map[string][]string          // by logbook: what that entity got, each line once
}

const logbooks = 6

func newLoad(level durable.Level, remember, large, gossips bool) *load {
	l := &load{outcomes: map[string][]error{}, runs: map[string][]context.Context{}, told: map[string][]string{}, gossips: gossips}
	l.logbook = durable.Kind[*wrapperspb.StringValue]{
		Name: "logbook", Level: level, SnapshotEvery: 3, Remember: remember, Always: sharding.Numbered(logbooks / 2),
		New: func(string) durable.Behavior[*wrapperspb.StringValue] { return &logbook{load: l} },
	}
	l.slate = durable.Kind[*wrapperspb.StringValue]{
		Name: "slate", Level: level, SnapshotEvery: 3, SkipReplayOnRefusal: remember,
		New: func(id string) durable.Behavior[*wrapperspb.StringValue] {
			return &slate{load: l, large: large && id == "for 0"}
		},
	}
	return l
}

// listener is the kind that is not durable. It has one entity for each logbook.
func (l *load) listener() actor.Kind[*wrapperspb.StringValue] {
	return actor.NewKind("listener", func(id string) actor.Behavior[*wrapperspb.StringValue] {
		return actor.Func(func(_ *actor.Context[*wrapperspb.StringValue], m *wrapperspb.StringValue) error {
			l.mu.Lock()
			defer l.mu.Unlock()
			if !slices.Contains(l.told[id], m.Value) {
				l.told[id] = append(l.told[id], m.Value)
			}
			return nil
		})()
	})
}

func (l *load) kinds() []durable.AnyKind {
	return []durable.AnyKind{l.logbook, l.slate, Reader, l.unruly.kind, Note}
}

// logbook is a journal that passes each line on, and notes it again after a "+" when its timer rings.
type logbook struct {
	journal
	load *load
}

func (e *logbook) Started(c *durable.Context) error {
	e.load.mu.Lock()
	defer e.load.mu.Unlock()
	if !slices.Contains(e.load.runs[c.ID()], c.Context()) { // it also starts anew after a message that was refused
		e.load.runs[c.ID()] = append(e.load.runs[c.ID()], c.Context())
	}
	return nil
}

func (e *logbook) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if m.Value != "" && m.Value[0] != '+' {
		err := errors.Join(
			c.After(700*time.Millisecond, m.Value, wrapperspb.String("+"+m.Value)),
			c.Send(e.load.slate.Ref(c.System(), "for "+c.ID()), m))
		if err == nil && e.load.gossips {
			err = c.Send(actor.EntityRef[any](c.System(), "listener", c.ID()), m)
		}
		if err != nil {
			return err
		}
	}
	return e.journal.Receive(c, m)
}

func (l *load) way(n int) *clusterd.Node {
	ways := *l.ways.Load()
	return ways[n%len(ways)]
}

// start has each logbook written and all listed, again and again until stop.
func (l *load) start(t *testing.T, rnd *rand.Rand) (stop func()) {
	var wg sync.WaitGroup
	var stopped atomic.Bool
	repeat := func(pause time.Duration, f func(n *clusterd.Node, turn int) error) {
		rnd := rand.New(rand.NewPCG(rnd.Uint64(), 0))
		wg.Go(func() {
			for turn := 0; !stopped.Load(); turn++ {
				n := l.way(rnd.IntN(100))
				if err := f(n, turn); err != nil && !l.harmed.Load() && slices.Contains(*l.ways.Load(), n) {
					t.Errorf("%s by way of %s without a fault: %v", time.Now().Format("04:05.000"), n.System().Address(), err)
				}
				time.Sleep(time.Duration(rnd.Int64N(int64(pause))))
				for waits := 0; waits < 6 && l.light.Load(); waits++ {
					time.Sleep(pause)
				}
			}
		})
	}
	for _, id := range sharding.Numbered(logbooks) {
		repeat(300*time.Millisecond, func(n *clusterd.Node, turn int) error {
			_, err := l.write(t.Context(), n, id, fmt.Sprint(turn))
			l.mu.Lock()
			defer l.mu.Unlock()
			l.outcomes[id] = append(l.outcomes[id], err)
			return err
		})
	}
	repeat(time.Second, func(n *clusterd.Node, _ int) error { return l.list(t, n) })
	if l.unruly.rnd.IntN(4) > 0 {
		repeat(3*time.Second, l.unruly.burst)
	}
	return func() { stopped.Store(true); wg.Wait() }
}

func (l *load) write(ctx context.Context, n *clusterd.Node, id, line string) ([]string, error) {
	text, err := durable.Ask[*wrapperspb.StringValue](ctx, durable.Ref(n, l.logbook, id).With(wrapperspb.String(line)).Within(5*time.Second))
	return split(text.GetValue()), err
}

func split(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '.' })
}

// list holds a listing to have each logbook once that has acknowledged a line before.
func (l *load) list(t *testing.T, n *clusterd.Node) error {
	seen := map[string]int{}
	l.mu.Lock()
	for id, outcomes := range l.outcomes {
		if slices.Contains(outcomes, nil) && l.logbook.Level != durable.Async {
			seen[id] = 0
		}
	}
	l.mu.Unlock()
	for e, err := range durable.Entities(t.Context(), n, l.logbook.Name) {
		if err != nil {
			return err
		}
		seen[e.ID]++
	}
	for id, times := range seen {
		if times != 1 {
			t.Errorf("logbook %s is listed %d times", id, times)
		}
	}
	return nil
}

// progress is how many lines of each logbook have an outcome.
func (l *load) progress() map[string]int {
	l.mu.Lock()
	defer l.mu.Unlock()
	count := map[string]int{}
	for id, outcomes := range l.outcomes {
		count[id] = len(outcomes)
	}
	return count
}

// check holds the entities to their promises, once the load has stopped. After a restore saved is
// the progress before the backup.
func (l *load) check(k *clustertest.Kit, saved map[string]int) {
	time.Sleep(2 * time.Second)
	if saved == nil {
		l.unruly.check(k)
	}
	for i, id := range sharding.Numbered(logbooks) {
		l.mu.Lock()
		runs := slices.DeleteFunc(slices.Clone(l.runs[id]), func(c context.Context) bool { return c.Err() != nil })
		l.mu.Unlock()
		all, err := l.write(k.T.Context(), l.way(i), id, "")
		if err != nil {
			k.T.Fatalf("logbook %s: %v", id, err)
		}
		if stands := i < len(l.logbook.Always) || l.logbook.Remember && len(all) > 0; stands && len(runs) != 1 {
			k.T.Errorf("logbook %s runs %d times, want once", id, len(runs))
		}
		lines := slices.DeleteFunc(slices.Clone(all), func(line string) bool { return line[0] == '+' })
		for n, err := range l.outcomes[id] {
			line := fmt.Sprint(n)
			has, rung := times(all, line), times(all, "+"+line)
			sure := err == nil && (saved == nil || n < saved[id]) && (l.logbook.Level != durable.Async || saved == nil && !l.harmed.Load())
			if has > 1 || rung != has || has == 0 && sure || has == 1 && errors.Is(err, durable.ErrNotDone) {
				k.T.Errorf("logbook %s has line %d %d times and its timer %d times, after the outcome %v", id, n, has, rung, err)
			}
		}
		if saved == nil { // after a restore a message may come twice, or never
			l.checkReader(k, id, lines)
			l.checkSlate(id, lines)
			l.checkListener(k, id, lines)
		}
	}
}

func (l *load) checkReader(k *clustertest.Kit, id string, want []string) {
	var got []string
	k.Eventually("the reader of "+id+" has everything", func() bool {
		list, _ := durable.Ask[*structpb.ListValue](k.T.Context(), durable.Ref(l.way(0), Reader, "of for "+id).With(wrapperspb.String("")))
		got = nil
		for _, v := range list.GetValues() {
			got = append(got, v.GetStringValue())
		}
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		k.T.Errorf("the reader of %s has got %v, want %v", id, got, want)
	}
}

func (l *load) checkListener(k *clustertest.Kit, id string, want []string) {
	var got []string
	k.Eventually("the listener of "+id+" has everything", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		got = slices.Clone(l.told[id])
		return !l.gossips || len(got) >= len(want)
	})
	if l.gossips && !slices.Equal(got, want) {
		k.T.Errorf("the listener of %s has got %v, want %v", id, got, want)
	}
}

func times(list []string, s string) int {
	return len(slices.DeleteFunc(slices.Clone(list), func(x string) bool { return x != s }))
}
