package entities

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/timerqueue"
	"github.com/pando-go/pando/seedjoin/member"
)

// deliverTo has a shard actor receive a signal, or a call by way of its queue.
func deliverTo(t *testing.T, sa *shardActor, m any) {
	t.Helper()
	if c, ok := m.(*call); ok {
		if sa.shard.calls.push(c) == queueClosed {
			t.Fatal("the queue is closed")
		}
		m = callsWaiting{}
	}
	if err := sa.Receive(nil, m); err != nil {
		t.Fatal(err)
	}
}

// sum adds what it receives: what is negative at All, else at the level of its kind.
type sum struct{ wrapperspb.Int64Value }

func (s *sum) State() proto.Message { return &s.Int64Value }

func (s *sum) Receive(c *Context, m int64) error {
	if m < 0 {
		c.Level(All)
	}
	s.Value += m
	return nil
}

// nextHome takes what the shard actor before it has not handled.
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
	k := newKind("sum", Async, func(string) Behavior[int64] { return &sum{} })
	sa := newManualShard(t)
	sa.shard.rt.kinds = map[string]*Kind{k.Name: k}
	sa.behaviors.handle(&call{kind: k, id: "a", msg: int64(-1)})
	sa.behaviors.handle(&call{kind: k, id: "a", msg: int64(2)})
	sa.behaviors.handle(&call{kind: k, id: "a", msg: int64(3)})
	sa.run.log.Submit()
	if sa.run.log.Seq() != 5 {
		t.Fatalf("%d commands: the test is for three changes and two empty ones", sa.run.log.Seq())
	}
	sa.run.advance(Progress{Accepted: 2})
	sa.endRun(Progress{})
	next := new(nextHome)
	sa.shard.rt.groups.SetPrimary(0, member.Node{Address: "a:1"}, 1, next)
	if again := next.taken; len(again) != 1 || again[0] != int64(3) {
		t.Errorf("handled again: got %d messages, want the last one alone", len(next.taken))
	}
}

// TestAcceptedWakesOnlyAWaitingShard: an answer at Async and a second command wait for the log to accept
// the first command. A lone write at Quorum does not.
func TestAcceptedWakesOnlyAWaitingShard(t *testing.T) {
	for _, c := range []struct {
		level         Level
		before, after int // messages, around the acceptance
		want          bool
	}{{Quorum, 1, 0, false}, {Async, 1, 0, true}, {Quorum, 2, 0, true}, {Quorum, 1, 1, true}} {
		k := newKind("sum", c.level, func(string) Behavior[int64] { return &sum{} })
		sa := newManualShard(t)
		sa.sweepScheduled = true // so Receive needs no actor
		receive := func(n int) {
			for range n {
				deliverTo(t, sa, &call{kind: k, id: "a", msg: int64(1)})
			}
		}
		receive(c.before)
		sa.shard.Accepted(Progress{Accepted: 1})
		if receive(c.after); sa.shard.woken != c.want {
			t.Errorf("%+v: woken = %v", c, sa.shard.woken)
		}
	}
}

// TestBusyShardGathers: the first message of a burst waits for those behind it in the mailbox, and
// no longer. A shard that has become quiet proposes at once again.
func TestBusyShardGathers(t *testing.T) {
	k := newKind("sum", Quorum, func(string) Behavior[int64] { return &sum{} })
	sa := newManualShard(t)
	sa.sweepScheduled = true // so Receive needs no actor
	mailbox := make(chan any, 1)
	var err error
	sa.shard.mailbox, err = actor.Spawn(sa.shard.rt.sys, "", actor.Func(func(_ *actor.Context[any], m any) error { mailbox <- m; return nil }))
	if err != nil {
		t.Fatal(err)
	}
	receive := func(msgs ...any) (changes []int) {
		for _, m := range msgs {
			deliverTo(t, sa, m)
		}
		for _, p := range backendOf(sa).take() {
			changes = append(changes, len(p.Command.Changes))
			sa.run.advance(Progress{Accepted: p.Command.Seq})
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
	for range commitlog.GatherCommands {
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
	k := newKind("sum", Async, func(string) Behavior[int64] { return &sum{} })
	sa := newManualShard(t)
	tell := func(ids ...string) (changes []int) {
		for _, id := range ids {
			sa.behaviors.admit(&call{kind: k, id: id, msg: int64(1)})
			sa.run.flush()
		}
		for _, p := range backendOf(sa).take() {
			changes = append(changes, len(p.Command.Changes))
		}
		return changes
	}
	if got := tell("a", "b", "c", "d"); !slices.Equal(got, []int{1}) {
		t.Errorf("commands with %v changes, want one with the first", got)
	}
	tell("b", "c", "b")
	sa.run.advance(Progress{Accepted: 1})
	if got := tell("a"); !slices.Equal(got, []int{4}) {
		t.Errorf("commands with %v changes, want one with the last state of each", got)
	}
}

// TestQuorumIsAskedForBesideAll: an answer at Quorum must not depend on a later command at All,
// of which the log says nothing while a member is away.
func TestQuorumIsAskedForBesideAll(t *testing.T) {
	k := newKind("sum", Async, func(string) Behavior[int64] { return &sum{} })
	sa, answered := newManualShard(t), false
	sa.behaviors.handle(&call{kind: k, id: "a", msg: int64(1)})
	sa.behaviors.handle(&call{kind: k, id: "b", msg: int64(-1)})
	sa.run.hold(&sa.behaviors.live.byKey[shardstate.Key{Kind: k.Name, ID: "a"}].entity, Quorum, nil, 0, []output{{then: func() { answered = true }}})
	sa.run.log.Submit()
	for _, p := range backendOf(sa).take() {
		if p.Level == Quorum {
			sa.run.advance(Progress{Quorum: p.Command.GetSeq()})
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
// is its own affair too. The shard actor, which is that of all entities of the shard, continues.
func TestPanicsBesideReceive(t *testing.T) {
	k := newKind("brittle", Quorum, func(string) Behavior[string] { return &brittle{} })
	sa := newManualShard(t)
	for _, m := range []string{"", "state", "then", ""} {
		sa.behaviors.handle(&call{kind: k, id: "a", msg: m})
	}
	sa.run.log.Submit()
	if got := len(backendOf(sa).take()[0].Command.Changes); sa.run.log.Seq() != 1 || got != 1 {
		t.Errorf("got %d states in %d commands, want the last in one", got, sa.run.log.Seq())
	}
	sa.run.advance(Progress{Accepted: 1, Applied: 1, Quorum: 1})
	if unknown, repeat := sa.run.log.TakeUnfinished(); len(unknown)+len(repeat) != 0 {
		t.Errorf("%d messages wait", len(unknown)+len(repeat))
	}
	if got := sa.behaviors.live.byKey[shardstate.Key{Kind: "brittle", ID: "a"}].Behavior.(*brittle).Value; got != 3 {
		t.Errorf("the state is %d, want 3: the message that failed is undone", got)
	}
}

// TestLevelAllDoesNotBlockQuorumWrites: a member is away, and whatever wants All waits for it.
// That must not hold up what needs a majority only.
func TestLevelAllDoesNotBlockQuorumWrites(t *testing.T) {
	kindAt := func(l Level) *Kind {
		k := newKind(fmt.Sprint("sum", l), l, func(string) Behavior[int64] { return &sum{} })
		return k
	}
	sa, all, quorum := newManualShard(t), kindAt(All), kindAt(Quorum)
	for range commitlog.MaxHeldAll + 1 {
		sa.behaviors.admit(&call{kind: all, id: "a", msg: int64(1)})
		sa.run.log.Submit()
		sa.run.advance(Progress{Accepted: sa.run.log.Seq(), Applied: sa.run.log.Seq(), Quorum: sa.run.log.Seq()})
	}
	if len(sa.behaviors.backlog[allLane]) == 0 {
		t.Fatal("the test is for more messages at All than may be under way")
	}
	before := sa.run.log.Seq()
	sa.behaviors.admit(&call{kind: quorum, id: "b", msg: int64(1)})
	if sa.run.log.Seq() != before+1 {
		t.Error("a message at Quorum waits for those at All")
	}
	for range 2 {
		sa.run.log.Submit()
		sa.run.advance(Progress{Accepted: sa.run.log.Seq(), Applied: sa.run.log.Seq(), Quorum: sa.run.log.Seq(), All: sa.run.log.Seq()})
		for len(sa.behaviors.backlog[allLane]) > 0 && !sa.run.log.Busy(All) { // each call is one time slice
			sa.behaviors.drainBacklog()
		}
	}
	if len(sa.behaviors.backlog[allLane]) > 0 || sa.behaviors.live.byKey[shardstate.Key{Kind: all.Name, ID: "a"}].Behavior.(*sum).Value != commitlog.MaxHeldAll+1 {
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
// leaves an entity does so in order, whatever the levels.
func TestOutputs(t *testing.T) {
	k := newKind("diarist", Quorum, func(string) Behavior[remark] { return &diarist{} })
	for name, mix := range map[string][]Level{"one level": {Quorum}, "all levels": {Async, Quorum, All}} {
		t.Run(name, func(t *testing.T) {
			for seed := uint64(0); seed < 50 && !t.Failed(); seed++ {
				r, sa := rand.New(rand.NewPCG(seed, 0)), newManualShard(t)
				var p Progress
				var asked, left [3]int
				for range 100 {
					e := r.IntN(len(asked))
					n := asked[e]
					asked[e]++
					sa.behaviors.handle(&call{kind: k, id: fmt.Sprint(e), msg: remark{mix[r.IntN(len(mix))], r.IntN(2) == 0, func() {
						if left[e]++; left[e] != n+1 {
							t.Errorf("seed %d: output %d of entity %d leaves as number %d", seed, n+1, e, left[e])
						}
					}}})
					if r.IntN(2) == 0 {
						continue
					}
					sa.run.log.Submit()
					p.Accepted += r.Uint64N(sa.run.log.Seq() - p.Accepted + 1)
					p.Quorum += r.Uint64N(p.Accepted - p.Quorum + 1)
					p.All += r.Uint64N(p.Quorum - p.All + 1)
					sa.run.advance(p)
				}
				if sa.run.advance(Progress{Accepted: sa.run.log.Seq(), Quorum: sa.run.log.Seq(), All: sa.run.log.Seq()}); left != asked {
					t.Errorf("seed %d: %v outputs have left of %v", seed, left, asked)
				}
			}
		})
	}
}

// TestTellToFullBacklogIsADeadLetter: a message for which there is no room, and that nobody waits for, is a
// dead letter.
func TestTellToFullBacklogIsADeadLetter(t *testing.T) {
	sa := newManualShard(t)
	fillLog(sa)
	before := sa.shard.rt.sys.DeadLetters()
	for range maxBacklog + 1 {
		sa.behaviors.admit(&call{kind: &Kind{Name: "sum"}, id: "a", msg: int64(1)})
	}
	if sa.shard.rt.sys.DeadLetters() == before {
		t.Error("got no dead letter, want one")
	}
}

// TestBacklogIsNoWaitForAPrimary: else a move, or a short gap in the lease, would end all messages
// that have been in the backlog for MaxWait.
func TestBacklogIsNoWaitForAPrimary(t *testing.T) {
	sa, next, lost := newManualShard(t), new(nextHome), time.Now()
	sa.shard.rt.kinds = map[string]*Kind{"sum": {Name: "sum"}}
	fillLog(sa)
	sa.behaviors.admit(&call{kind: &Kind{Name: "sum"}, id: "a", msg: int64(1), arrival: timerqueue.Arrival{Time: lost.Add(-time.Minute)}})
	backendOf(sa).leaseLost = true
	sa.run.advance(Progress{Applied: sa.run.log.Seq()})
	sa.behaviors.drainBacklog()
	sa.shard.rt.groups.SetPrimary(0, member.Node{Address: "a:1"}, 1, next)
	if len(next.taken) != 1 || next.since.Before(lost) {
		t.Errorf("got %v, waiting since %v before the lease was lost; want one that waits since then", next.taken, lost.Sub(next.since))
	}
}

// TestEndedRunFreesTheBudget: its commands and its batch will never be reported as applied.
func TestEndedRunFreesTheBudget(t *testing.T) {
	k := newKind("sum", Quorum, func(string) Behavior[int64] { return &sum{} })
	sa := newManualShard(t)
	sa.shard.rt.kinds = map[string]*Kind{k.Name: k}
	for _, id := range []string{"submitted", "drafted"} {
		sa.behaviors.admit(&call{kind: k, id: id, msg: int64(1)})
		sa.run.flush()
	}
	used := sa.shard.rt.budget.Used()
	if sa.endRun(Progress{}); used < 2<<10 || sa.shard.rt.budget.Used() != 0 {
		t.Errorf("the budget's use went from %d to %d, want from two changes to 0", used, sa.shard.rt.budget.Used())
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
		sa, received := newManualShard(t), 0
		lapse := func() { backendOf(sa).leaseLost = true }
		k := newKind("slow", Quorum, func(string) Behavior[int64] {
			if in == "Started" {
				return slowStarter{lapse, &received}
			}
			lapse()
			return struct{ Behavior[int64] }{slowStarter{nil, &received}} // no Starter
		})
		sa.shard.rt.kinds = map[string]*Kind{k.Name: k}
		sa.behaviors.handle(&call{kind: k, id: "a", msg: int64(1)})
		next := new(nextHome)
		sa.shard.rt.groups.SetPrimary(0, member.Node{Address: "a:1"}, 1, next)
		if received != 0 || len(next.taken) != 1 {
			t.Errorf("the lease ends in %s: %d messages are handled here and %d by the next home, want 0 and 1", in, received, len(next.taken))
		}
	}
}

func TestNoPartPointsToTheActor(t *testing.T) {
	actorType, seen := reflect.TypeFor[shardActor](), map[reflect.Type]bool{}
	var visit func(path string, typ reflect.Type)
	visit = func(path string, typ reflect.Type) {
		if seen[typ] {
			if typ == actorType {
				t.Errorf("%s leads back to the actor", path)
			}
			return
		}
		switch seen[typ] = true; typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map, reflect.Chan:
			visit(path, typ.Elem())
		case reflect.Struct:
			for field := range typ.Fields() {
				visit(path+"."+field.Name, field.Type)
			}
		}
	}
	visit("shardActor", actorType)
}
