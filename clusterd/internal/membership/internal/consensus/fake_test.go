package consensus

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/proposal"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/quorumlease"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

const retryInterval = time.Second

// nodes returns one node for each letter.
func nodes(letters string) (list []member.Node) {
	for _, l := range letters {
		list = append(list, member.Node{Address: string(l) + ":1", UID: 1})
	}
	return list
}

func node(letter string) member.Node { return nodes(letter)[0] }

func term(counter uint64, leader string) memberstate.Term {
	return memberstate.Term{Counter: counter, Leader: node(leader)}
}

// view returns a view in which the node of each letter is Up.
func view(number uint64, t memberstate.Term, letters string) *memberstate.View {
	v := &memberstate.View{Number: number, Term: t, NextUp: uint64(len(letters) + 1), Open: true}
	for i, n := range nodes(letters) {
		v.Members = append(v.Members, member.Entry{Node: n, Status: member.Up, UpNumber: uint64(i + 1)})
	}
	return v
}

// firstView is the view that is active at the start of each test. Three voters are a quorum.
func firstView() *memberstate.View { return view(1, term(1, "a"), "abcde") }

// fakeNode stands in for the engine around one Consensus. The test plays all other nodes.
type fakeNode struct {
	t     *testing.T
	c     *Consensus
	views viewchain.Chain
	clock detector.Clock
	lease *quorumlease.Lease
	links []*detector.Link

	leader      member.Node
	next        *memberstate.View // returned by NextView until its number is decided
	unreachable []member.Node
	outbox      []sentMessage
}

type sentMessage struct {
	to   member.Node
	body message.Body
}

// newFakeNode returns a member of firstView that holds a lease and considers node a the leader.
func newFakeNode(t *testing.T, letter string) *fakeNode {
	f, self := &fakeNode{t: t, leader: node("a")}, node(letter)
	f.clock.Advance(time.Unix(1e9, 0))
	for _, n := range nodes("abcde") {
		if n != self {
			f.links = append(f.links, &detector.Link{Node: n, Decided: 1})
		}
	}
	f.lease = quorumlease.New(quorumlease.Config{
		Self: self, Downing: downing.KeepMajority{}, Clock: &f.clock, Views: &f.views,
		Length:    func(int) time.Duration { return 2 * time.Second },
		SupportOf: func(member.Node) time.Time { return f.clock.Now() },
		Supporters: func(yield func(member.Node, time.Time) bool) {
			f.Links(func(l *detector.Link) bool { return yield(l.Node, f.clock.Now()) })
		},
	})
	without, err := rules.Parse(*withoutFlag)
	if err != nil {
		t.Fatal(err)
	}
	f.c = New(Config{
		Self: self, Downing: downing.KeepMajority{}, Retry: retryInterval, Hop: retryInterval / 10, Tombstones: time.Hour,
		Fanout: 8, MaxMessage: 1 << 20, Rand: rand.New(rand.NewPCG(1, 2)), Without: without,
		Views: &f.views, Clock: &f.clock, Peers: f, Lease: f.lease,
	}, f)
	f.views.Promised = firstView().Term
	f.c.Learn(firstView())
	f.c.Activate(1)
	f.advance(time.Minute)
	return f
}

// advance lets time pass, renews the lease and does the work that is due.
func (f *fakeNode) advance(d time.Duration) {
	f.clock.Advance(f.clock.Now().Add(d))
	f.lease.Invalidate()
	f.lease.Renew()
	f.c.Tick()
	f.drive()
}

// drive calls Drive as the engine does: again if it asks for that, or if a view was decided.
func (f *fakeNode) drive() {
	for again := true; again; {
		decided := f.views.Decided
		again = f.c.Drive() || f.views.Decided != decided
	}
}

// receive delivers b from the node of each letter.
func (f *fakeNode) receive(letters string, b message.Body) {
	f.t.Helper()
	for _, from := range nodes(letters) {
		again, err := f.c.Receive(from, b)
		if err != nil {
			f.t.Fatalf("%T from %s: %v", b, from, err)
		}
		if again {
			f.drive()
		}
	}
}

// wantSent checks that messages of type B were sent to exactly the nodes of the letters. It removes
// them from the outbox and returns the last one.
func wantSent[B message.Body](f *fakeNode, letters string) (last B) {
	f.t.Helper()
	var got []member.Node
	f.outbox = slices.DeleteFunc(f.outbox, func(m sentMessage) bool {
		b, ok := m.body.(B)
		if ok {
			last, got = b, append(got, m.to)
		}
		return ok
	})
	slices.SortFunc(got, member.Node.Compare)
	if got = slices.Compact(got); !slices.Equal(got, nodes(letters)) {
		f.t.Fatalf("%T was sent to %v, want %v", last, got, nodes(letters))
	}
	return last
}

func (f *fakeNode) wantViews(acked, decided, active uint64) {
	f.t.Helper()
	got := [3]uint64{f.views.Acked.Number, f.views.Decided.Number, f.views.ActiveNumber()}
	if want := [3]uint64{acked, decided, active}; got != want {
		f.t.Fatalf("acknowledged, decided and active views = %d, want %d", got, want)
	}
}

// The methods of Node.

func (f *fakeNode) Identity() member.Identity      { return member.Identity{} }
func (f *fakeNode) Leader() member.Node            { return f.leader }
func (f *fakeNode) Reachable(n member.Node) bool   { return !slices.Contains(f.unreachable, n) }
func (f *fakeNode) Unreliable(member.Node) bool    { return false }
func (f *fakeNode) Removed() bool                  { return false }
func (f *fakeNode) SendHeartbeatReply(member.Node) {}
func (f *fakeNode) CatchUpFrom(member.Node)        {}
func (f *fakeNode) Acknowledged()                  {}
func (f *fakeNode) Decided(*memberstate.View)      {}
func (f *fakeNode) Activated(*memberstate.View)    {}
func (f *fakeNode) ActivatedAsLeader()             {}
func (f *fakeNode) Terminate(c member.Cause)       { f.t.Errorf("the node was terminated: %v", c) }

func (f *fakeNode) Send(to member.Node, b message.Body) {
	f.outbox = append(f.outbox, sentMessage{to, b})
}

func (f *fakeNode) NextView(*proposal.Builder) *memberstate.View {
	if f.next == nil || f.next.Number <= f.views.Decided.Number {
		return nil
	}
	return new(*f.next)
}

// The methods of detector.Peers.

func (f *fakeNode) Links(yield func(*detector.Link) bool) { slices.Values(f.links)(yield) }

func (f *fakeNode) Others(yield func(member.Node, bool) bool) {
	f.Links(func(l *detector.Link) bool { return yield(l.Node, true) })
}

func (f *fakeNode) Link(n member.Node) *detector.Link {
	for _, l := range f.links {
		if l.Node == n {
			return l
		}
	}
	return nil
}
