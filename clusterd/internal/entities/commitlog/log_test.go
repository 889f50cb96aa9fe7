package commitlog

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// recorder is a backend that commits nothing by itself.
type recorder struct{ proposals []Proposal }

func (r *recorder) Propose(p Proposal) { r.proposals = append(r.proposals, p) }

func newLog[T any](budget *Budget) (*Log[T], *recorder) {
	backend := new(recorder)
	return New[T](Config{Run: 1, Backend: backend, Encode: true, Budget: budget}), backend
}

func stateWrite(id string, size int) Write {
	return Write{Change: &durablepb.Change{Kind: "k", Id: id, Replace: true, State: make([]byte, size)}}
}

func mustPropose[T any](t *testing.T, l *Log[T], p *Position, w Write) {
	t.Helper()
	if err := l.Propose(p, w); err != nil {
		t.Fatal(err)
	}
}

// progressOf returns what a backend reports. It acknowledges a level only for commands that ask for it.
func progressOf(proposals []Proposal, accepted, quorum, all int) Progress {
	p := Progress{Accepted: uint64(accepted), Applied: uint64(quorum)}
	for i, proposal := range proposals {
		if proposal.Level == Quorum && i < quorum {
			p.Quorum = proposal.Command.Seq
		} else if proposal.Level == All && i < all {
			p.Quorum, p.All = proposal.Command.Seq, proposal.Command.Seq
		}
	}
	return p
}

func TestEachOutputIsReturnedOnceAndNeverEarly(t *testing.T) {
	type message struct {
		number, entity int
		level          Level
		own, saw       int // commands
	}
	for seed := range uint64(200) {
		rnd, budget := rand.New(rand.NewPCG(seed, 0)), NewBudget(1)
		l, backend := newLog[message](budget)
		var (
			positions [3]Position
			waiting   [3][]message
			reached   [levels]int
		)
		release := func(m message) {
			if first := waiting[m.entity][0]; m != first || m.saw > reached[m.level] {
				t.Fatalf("seed %d: released %+v at %v; the entity's first output is %+v", seed, m, reached, first)
			}
			waiting[m.entity] = waiting[m.entity][1:]
		}
		advance := func() {
			l.Advance(progressOf(backend.proposals, reached[Async], reached[Quorum], reached[All]), release)
		}
		for n := range 60 {
			m := message{number: n, entity: rnd.IntN(3), level: Level(rnd.IntN(levels))}
			p := &positions[m.entity]
			if w := stateWrite(strconv.Itoa(m.entity), 1); rnd.IntN(2) == 0 {
				w.Level = m.level
				mustPropose(t, l, p, w)
				m.own = int(l.Seq())
			}
			m.saw = int(p.Seq())
			if waiting[m.entity] = append(waiting[m.entity], m); !l.Hold(p, m.level, uint64(m.own), m) {
				release(m)
			}
			if l.Flush() {
				l.Gathered()
			}
			limit := len(backend.proposals)
			for _, level := range []Level{Async, Quorum, All} {
				reached[level] += rnd.IntN(limit - reached[level] + 1)
				limit = reached[level]
			}
			advance()
			for level, queue := range l.held.queues { // the end of the run would make such an outcome unknown
				if slices.ContainsFunc(queue, func(o heldOutput[message]) bool { return o.seq <= l.held.reached[level] }) {
					t.Fatalf("seed %d: an output at level %d is safe and waits", seed, level)
				}
			}
			if got, want := l.Settled(p), len(waiting[m.entity]) == 0 && m.saw <= reached[Quorum]; got != want {
				t.Fatalf("seed %d: Settled is %v, want %v", seed, got, want)
			}
		}
		if seed%2 == 0 { // everything commits
			l.Submit()
			n := len(backend.proposals)
			reached = [levels]int{n, n, n}
			if advance(); len(slices.Concat(waiting[:]...)) > 0 || budget.Used() != 0 {
				t.Fatalf("seed %d: after all commits %v wait, and %d bytes are in use", seed, waiting, budget.Used())
			}
		}
		unknown, repeat := l.TakeUnfinished()
		byNumber := func(a, b message) int { return a.number - b.number }
		sorted := func(parts ...[]message) []message {
			return slices.SortedFunc(slices.Values(slices.Concat(parts...)), byNumber)
		}
		if !slices.Equal(sorted(unknown, repeat), sorted(waiting[:]...)) || !slices.IsSortedFunc(repeat, byNumber) {
			t.Fatalf("seed %d: got unknown %v and repeat %v, want %v in order", seed, unknown, repeat, waiting)
		}
		for _, m := range sorted(unknown, repeat) {
			if repeated := slices.Contains(repeat, m); m.own != 0 && repeated != (m.own > reached[Async]) {
				t.Fatalf("seed %d: with %d accepted commands, %+v is repeated: %v", seed, reached[Async], m, repeated)
			}
		}
		if l.Close(); budget.Used() != 0 {
			t.Fatalf("seed %d: a closed log uses %d bytes", seed, budget.Used())
		}
	}
}

func TestAbsentReplicaDelaysOnlyOutputsAtAll(t *testing.T) {
	l, backend := newLog[Level](NewBudget(1))
	for i, level := range []Level{Quorum, All, Quorum} {
		p, w := new(Position), stateWrite(strconv.Itoa(i), 1)
		w.Level = level
		mustPropose(t, l, p, w)
		l.Hold(p, level, l.Seq(), level)
	}
	l.Submit()
	var released []Level
	l.Advance(progressOf(backend.proposals, int(l.Seq()), int(l.Seq()), 0), func(level Level) { released = append(released, level) })
	if want := []Level{Quorum, Quorum}; !slices.Equal(released, want) {
		t.Errorf("released %v, want %v", released, want)
	}
}

func TestRefusedWriteHasNoEffect(t *testing.T) {
	budget := NewBudget(1)
	l, _ := newLog[int](budget)
	w := stateWrite("a", MaxCommand/2)
	w.Receipt = &durablepb.Receipt{Session: 1, Outcome: &durablepb.Outcome{Result: make([]byte, MaxCommand/2)}}
	if err := l.Propose(new(Position), w); !errors.As(err, new(TooLargeError)) {
		t.Fatalf("got %v, want a TooLargeError", err)
	}
	if l.Seq() != 0 || budget.Used() != 0 || l.Receipts().Session(1) != nil {
		t.Error("the write has left a command, a cost or a receipt")
	}
}

func TestBusyShardLeavesOthersTheirShare(t *testing.T) {
	const shards, size = 64, 32 << 10
	budget := NewBudget(shards)
	fill := func() (l *Log[int], bytes int) {
		for l, _ = newLog[int](budget); !l.Busy(Quorum); bytes += size {
			mustPropose(t, l, new(Position), stateWrite("a", size))
			l.Submit()
		}
		return l, bytes
	}
	first, bytes := fill()
	if bytes != MaxInflightBytes || !first.Full(Quorum) {
		t.Errorf("a lone shard took %d bytes, want its own limit", bytes)
	}
	fill()
	late, bytes := fill()
	if bytes != BudgetBytes/shards || late.Full(Quorum) {
		t.Errorf("with the budget used up a shard took %d bytes, want its equal share", bytes)
	}
	if first.Close(); late.Busy(Quorum) {
		t.Error("the shard is still busy after another has freed the budget")
	}
}
