package durable

import (
	"container/list"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// still is a node on which nothing happens by itself.
type still struct{ node }

func (still) MayAct() bool                 { return true }
func (still) RequireProtocol(uint32) error { return nil }
func (still) Poke(string)                  {}

// newStillService returns a service that nobody calls but the test.
func newStillService(t *testing.T, cfg Config) *service {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	sys, err := actor.NewSystem(actor.Config{Address: "a:1", Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sys.Close(context.Background()) })
	svc := &service{node: still{}, cfg: cfg.withDefaults(), address: "a:1", sys: sys, log: log}
	if svc.groups, err = svc.newGroups(); err != nil {
		t.Fatal(err)
	}
	return svc
}

// newStillHome returns the home of the only shard, in its first run. Its commands go
// nowhere: what becomes of them is up to the test.
func newStillHome(t *testing.T) *home {
	t.Helper()
	svc := newStillService(t, Config{Shards: 1})
	sh, err := newShell(svc, false)
	if err != nil {
		t.Fatal(err)
	}
	sh.ends[0].Store(int64(time.Hour))
	svc.shell = sh
	h := &home{svc: svc, running: running{live: map[key]*entity{}, lru: list.New()}}
	h.beginRun(runChange{run: 1, rep: newReplica(0, sh.span())})
	return h
}

// deliverTo has a home receive a signal, or a call by way of its queue.
func deliverTo(t *testing.T, h *home, m any) {
	t.Helper()
	if c, ok := m.(*call); ok {
		if _, ok := h.calls.push(c); !ok {
			t.Fatal("the queue is closed")
		}
		m = callsWaiting{}
	}
	if err := h.Receive(nil, m); err != nil {
		t.Fatal(err)
	}
}

// sum adds what it is told: what is negative at All, else at the level of its kind.
type sum struct{ wrapperspb.Int64Value }

func (s *sum) State() proto.Message { return &s.Int64Value }

func (s *sum) Receive(c *Context, m int64) error {
	if m < 0 {
		c.Level(All)
	}
	s.Value += m
	return nil
}

// nextHome takes what the home before it has not handled.
type nextHome struct {
	taken []any
	since time.Time // of the last
}

func (*nextHome) MayAct() bool                  { return true }
func (*nextHome) HasRoom(string, any, int) bool { return true }
func (n *nextHome) Take(_, _ string, msg any, since time.Time) {
	n.taken, n.since = append(n.taken, msg), since
}

// TestNothingAcceptedIsHandledAgain: a message whose change needs no level waits for
// an earlier one that does, and so for one more, empty command. If the log takes the
// change and refuses that, the message must not be handled by the next run too.
func TestNothingAcceptedIsHandledAgain(t *testing.T) {
	k, err := Kind[int64]{Name: "sum", Level: Async, New: func(string) Behavior[int64] { return &sum{} }}.kind()
	if err != nil {
		t.Fatal(err)
	}
	h := newStillHome(t)
	h.svc.kinds = map[string]*kind{k.name: k}
	h.handle(&call{kind: k, id: "a", msg: int64(-1)})
	h.handle(&call{kind: k, id: "a", msg: int64(2)})
	h.handle(&call{kind: k, id: "a", msg: int64(3)})
	h.submit()
	if h.seq != 5 {
		t.Fatalf("%d commands: the test is for three changes and two empty ones", h.seq)
	}
	h.advance(progress{accepted: 2})
	h.endRun()
	next := new(nextHome)
	h.svc.groups.SetPrimary(0, member.Node{Address: "a:1"}, 1, next)
	if again := next.taken; len(again) != 1 || again[0] != int64(3) {
		t.Errorf("handled again: got %d messages, want the last one alone", len(next.taken))
	}
}

// TestAcceptedWakesOnlyWhoWaits: an answer at Async and a second command wait for the log to accept
// the first command. A lone write at Quorum does not.
func TestAcceptedWakesOnlyWhoWaits(t *testing.T) {
	for _, c := range []struct {
		level         Level
		before, after int // messages, around the acceptance
		want          bool
	}{{Quorum, 1, 0, false}, {Async, 1, 0, true}, {Quorum, 2, 0, true}, {Quorum, 1, 1, true}} {
		k, err := Kind[int64]{Name: "sum", Level: c.level, New: func(string) Behavior[int64] { return &sum{} }}.kind()
		if err != nil {
			t.Fatal(err)
		}
		h := newStillHome(t)
		h.sweepScheduled = true // so Receive needs no actor
		receive := func(n int) {
			for range n {
				deliverTo(t, h, &call{kind: k, id: "a", msg: int64(1)})
			}
		}
		receive(c.before)
		h.svc.shell.notifyAccepted(&localShard{home: h, progress: progress{accepted: 1}})
		if receive(c.after); h.updates.notified != c.want {
			t.Errorf("%+v: woken = %v", c, h.updates.notified)
		}
	}
}

// TestBusyShardGathers: the first message of a burst waits for those behind it in the mailbox, and
// no longer. A shard that has become quiet proposes at once again.
func TestBusyShardGathers(t *testing.T) {
	k, err := NewKind("sum", func(string) Behavior[int64] { return &sum{} }).kind()
	if err != nil {
		t.Fatal(err)
	}
	h := newStillHome(t)
	h.sweepScheduled = true // so Receive needs no actor
	mailbox := make(chan any, 1)
	h.self, err = actor.Spawn(h.svc.sys, "", actor.Func(func(_ *actor.Context[any], m any) error { mailbox <- m; return nil }))
	if err != nil {
		t.Fatal(err)
	}
	receive := func(msgs ...any) (changes []int) {
		for _, m := range msgs {
			deliverTo(t, h, m)
		}
		for _, p := range h.svc.shell.inbox.Take() {
			changes = append(changes, len(p.(proposal).cmd.Changes))
			h.advance(progress{accepted: p.(proposal).cmd.Seq})
		}
		return changes
	}
	add := func(id string) *call { return &call{kind: k, id: id, msg: int64(1)} }
	receive(add("a"), add("b"), add("c"))
	if got := receive(add("d")); !slices.Equal(got, []int{3}) {
		t.Fatalf("commands with %v changes, want one that three messages share", got)
	}
	if got := receive(add("a"), add("b"), add("c")); got != nil {
		t.Fatalf("commands with %v changes while the shard gathers, want none", got)
	}
	if got := receive(<-mailbox); !slices.Equal(got, []int{3}) {
		t.Fatalf("commands with %v changes, want one for the whole burst", got)
	}
	for range sharedFor {
		if got := receive(add("a")); got != nil {
			t.Fatalf("commands with %v changes soon after a burst, want none yet", got)
		}
		receive(<-mailbox)
	}
	if got := receive(add("a")); !slices.Equal(got, []int{1}) {
		t.Errorf("a quiet shard has commands with %v changes, want one at once", got)
	}
}

// TestChangesShareACommand: a change that comes alone goes into the log at once. Those that
// come before the log has it go together, after it.
func TestChangesShareACommand(t *testing.T) {
	k, err := Kind[int64]{Name: "sum", Level: Async, New: func(string) Behavior[int64] { return &sum{} }}.kind()
	if err != nil {
		t.Fatal(err)
	}
	h := newStillHome(t)
	tell := func(ids ...string) (changes []int) {
		for _, id := range ids {
			h.admit(&call{kind: k, id: id, msg: int64(1)})
			h.flush()
		}
		for _, p := range h.svc.shell.inbox.Take() {
			changes = append(changes, len(p.(proposal).cmd.Changes))
		}
		return changes
	}
	if got := tell("a", "b", "c", "d"); !slices.Equal(got, []int{1}) {
		t.Errorf("commands with %v changes, want one with the first", got)
	}
	tell("b", "c", "b")
	h.advance(progress{accepted: 1})
	if got := tell("a"); !slices.Equal(got, []int{4}) {
		t.Errorf("commands with %v changes, want one with the last state of each", got)
	}
}

// TestQuorumIsAskedForBesideAll: an answer at Quorum must not depend on a later command at All,
// of which the log says nothing while a member is away.
func TestQuorumIsAskedForBesideAll(t *testing.T) {
	k, err := Kind[int64]{Name: "sum", Level: Async, New: func(string) Behavior[int64] { return &sum{} }}.kind()
	if err != nil {
		t.Fatal(err)
	}
	h, answered := newStillHome(t), false
	h.handle(&call{kind: k, id: "a", msg: int64(1)})
	h.handle(&call{kind: k, id: "b", msg: int64(-1)})
	h.hold(h.live[key{k.name, "a"}], Quorum, nil, 0, []output{{then: func() { answered = true }}})
	h.submit()
	for _, item := range h.svc.shell.inbox.Take() {
		if p := item.(proposal); p.level == Quorum {
			h.advance(progress{quorum: p.cmd.GetSeq()})
		}
	}
	if !answered {
		t.Error("it waits for All")
	}
}

// brittle panics where it is asked to, outside of Receive.
type brittle struct {
	wrapperspb.Int64Value
	bad bool
}

func (b *brittle) State() proto.Message {
	if b.bad {
		panic("state")
	}
	return &b.Int64Value
}

func (b *brittle) Receive(c *Context, m string) error {
	b.Value++
	b.bad = m == "state"
	if m == "then" {
		c.Then(func() { panic("then") })
	}
	return nil
}

// TestPanicsBesideReceive: what an entity does when its state is stored, or in Then,
// is its own affair too. The home, which is that of all entities of the shard, goes on.
func TestPanicsBesideReceive(t *testing.T) {
	k, err := NewKind("brittle", func(string) Behavior[string] { return &brittle{} }).kind()
	if err != nil {
		t.Fatal(err)
	}
	h := newStillHome(t)
	for _, m := range []string{"", "state", "then", ""} {
		h.handle(&call{kind: k, id: "a", msg: m})
	}
	if got := len(h.draft.Changes); h.seq != 1 || got != 1 {
		t.Errorf("got %d states in %d commands, want the last in one", got, h.seq)
	}
	h.advance(progress{accepted: 1, applied: 1, quorum: 1})
	if h.waiting != 0 {
		t.Errorf("%d messages wait", h.waiting)
	}
	if got := h.live[key{"brittle", "a"}].behavior.(*brittle).Value; got != 3 {
		t.Errorf("the state is %d, want 3: the message that failed is undone", got)
	}
}

// TestAllHoldsUpNobodyElse: a member is away, and whatever wants All waits for it.
// That must not hold up what needs a majority only.
func TestAllHoldsUpNobodyElse(t *testing.T) {
	kindAt := func(l Level) *kind {
		k, err := Kind[int64]{Name: fmt.Sprint("sum", l), Level: l, New: func(string) Behavior[int64] { return &sum{} }}.kind()
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	h, all, quorum := newStillHome(t), kindAt(All), kindAt(Quorum)
	for range maxHeldAll + 1 {
		h.admit(&call{kind: all, id: "a", msg: int64(1)})
		h.submit()
		h.advance(progress{accepted: h.seq, applied: h.seq, quorum: h.seq})
	}
	if len(h.backlog[allLane]) == 0 {
		t.Fatal("the test is for more messages at All than may be under way")
	}
	before := h.seq
	h.admit(&call{kind: quorum, id: "b", msg: int64(1)})
	if h.seq != before+1 {
		t.Error("a message at Quorum waits for those at All")
	}
	for range 2 {
		h.submit()
		h.advance(progress{accepted: h.seq, applied: h.seq, quorum: h.seq, all: h.seq})
		for len(h.backlog[allLane]) > 0 && !h.busy(allLane) { // each call is one time slice
			h.drainBacklog()
		}
	}
	if len(h.backlog[allLane]) > 0 || h.live[key{all.name, "a"}].behavior.(*sum).Value != maxHeldAll+1 {
		t.Error("the messages at All were not handled once the member was back")
	}
}

// remark is a message for a diarist.
type remark struct {
	level  Level
	writes bool
	left   func() // its output has
}

// diarist does what remarks say.
type diarist struct{ wrapperspb.Int64Value }

func (d *diarist) State() proto.Message { return &d.Int64Value }

func (d *diarist) Receive(c *Context, m remark) error {
	if c.Level(m.level); m.writes {
		d.Value++
	}
	c.Then(m.left)
	return nil
}

// TestOutputs mixes reads and writes of some entities, with the log behind them by chance. What
// leaves an entity does so in order, whatever the levels. Nothing that is safe waits behind what
// is not: the end of the run would tell its asker that the outcome is unknown.
func TestOutputs(t *testing.T) {
	k, err := NewKind("diarist", func(string) Behavior[remark] { return &diarist{} }).kind()
	if err != nil {
		t.Fatal(err)
	}
	for name, mix := range map[string][]Level{"one level": {Quorum}, "all levels": {Async, Quorum, All}} {
		t.Run(name, func(t *testing.T) {
			for seed := uint64(0); seed < 50 && !t.Failed(); seed++ {
				r, h := rand.New(rand.NewPCG(seed, 0)), newStillHome(t)
				var p progress
				var asked, left [3]int
				for range 100 {
					e := r.IntN(len(asked))
					n := asked[e]
					asked[e]++
					h.handle(&call{kind: k, id: fmt.Sprint(e), msg: remark{mix[r.IntN(len(mix))], r.IntN(2) == 0, func() {
						if left[e]++; left[e] != n+1 {
							t.Errorf("seed %d: output %d of entity %d leaves as number %d", seed, n+1, e, left[e])
						}
					}}})
					if h.draft.Command == nil || r.IntN(2) == 0 {
						continue
					}
					h.submit()
					p.accepted += r.Uint64N(h.seq - p.accepted + 1)
					p.quorum += r.Uint64N(p.accepted - p.quorum + 1)
					p.all += r.Uint64N(p.quorum - p.all + 1)
					h.advance(p)
					for l, queue := range h.held {
						if slices.ContainsFunc(queue, func(x held) bool { return x.seq <= h.reached[l] }) {
							t.Fatalf("seed %d: an output at %v is safe and waits", seed, Level(l))
						}
					}
				}
				if h.advance(progress{h.seq, 0, h.seq, h.seq}); left != asked {
					t.Errorf("seed %d: %v outputs have left of %v", seed, left, asked)
				}
			}
		})
	}
}

// TestToldBeyondTheBacklog: a message for which there is no room, and that nobody waits for, is a
// dead letter.
func TestToldBeyondTheBacklog(t *testing.T) {
	h := newStillHome(t)
	h.waiting = maxHeld
	before := h.svc.sys.DeadLetters()
	for range maxBacklog + 1 {
		h.admit(&call{kind: &kind{name: "sum"}, id: "a", msg: int64(1)})
	}
	if h.svc.sys.DeadLetters() == before {
		t.Error("got no dead letter, want one")
	}
}

// TestBacklogIsNoWaitForAPrimary: else a move, or a short gap in the lease, would end all messages
// that have been in the backlog for MaxWait.
func TestBacklogIsNoWaitForAPrimary(t *testing.T) {
	h, next, lost := newStillHome(t), new(nextHome), time.Now()
	h.svc.kinds = map[string]*kind{"sum": {name: "sum"}}
	h.waiting = maxHeld
	h.admit(&call{kind: &kind{name: "sum"}, id: "a", msg: int64(1), when: lost.Add(-time.Minute)})
	h.svc.shell.ends[0].Store(0)
	h.waiting = 0
	h.drainBacklog()
	h.svc.groups.SetPrimary(0, member.Node{Address: "a:1"}, 1, next)
	if len(next.taken) != 1 || next.since.Before(lost) {
		t.Errorf("got %v, waiting since %v before the lease was lost; want one that waits since then", next.taken, lost.Sub(next.since))
	}
}

// TestEndedRunFreesTheBudget: its commands and its draft will never be reported as applied.
func TestEndedRunFreesTheBudget(t *testing.T) {
	k, err := NewKind("sum", func(string) Behavior[int64] { return &sum{} }).kind()
	if err != nil {
		t.Fatal(err)
	}
	h := newStillHome(t)
	h.svc.kinds = map[string]*kind{k.name: k}
	for _, id := range []string{"submitted", "drafted"} {
		h.admit(&call{kind: k, id: id, msg: int64(1)})
		h.flush()
	}
	used := h.svc.cost.Load()
	if h.endRun(); used < 2*itemCost || h.svc.cost.Load() != 0 {
		t.Errorf("the budget's use went from %d to %d, want from two changes to 0", used, h.svc.cost.Load())
	}
}

// slowStarter calls a function in Started, and counts its messages.
type slowStarter struct {
	started  func()
	received *int
}

func (s slowStarter) Started(*Context) error        { s.started(); return nil }
func (s slowStarter) Receive(*Context, int64) error { *s.received++; return nil }

// TestLeaseEndsWhileAnEntityStarts: its first message is left to the next primary.
func TestLeaseEndsWhileAnEntityStarts(t *testing.T) {
	for _, in := range []string{"New", "Started"} {
		h, received := newStillHome(t), 0
		lapse := func() { h.svc.shell.ends[0].Store(0) }
		k, err := NewKind("slow", func(string) Behavior[int64] {
			if in == "Started" {
				return slowStarter{lapse, &received}
			}
			lapse()
			return struct{ Behavior[int64] }{slowStarter{nil, &received}} // no Starter
		}).kind()
		if err != nil {
			t.Fatal(err)
		}
		h.svc.kinds = map[string]*kind{k.name: k}
		h.handle(&call{kind: k, id: "a", msg: int64(1)})
		next := new(nextHome)
		h.svc.groups.SetPrimary(0, member.Node{Address: "a:1"}, 1, next)
		if received != 0 || len(next.taken) != 1 {
			t.Errorf("the lease ends in %s: %d messages are handled here and %d by the next home, want 0 and 1", in, received, len(next.taken))
		}
	}
}
