package outbox

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// fixture is an outbox with a manual clock, whose changes commit immediately.
type fixture struct {
	*Outbox
	now time.Time
	seq uint64
}

var start = time.Unix(1000, 0)

func entity(i int) shardstate.Key { return shardstate.Key{Kind: "k", ID: strconv.Itoa(i)} }

func newFixture(w *Windows) *fixture {
	reachable := func(k shardstate.Key) bool { return k.Kind == "k" }
	return &fixture{Outbox: New(Config{State: shardstate.New(0, slots.Count), Windows: w, Reachable: reachable}), now: start}
}

func (f *fixture) restart() {
	f.Close()
	f.Outbox = New(Config{State: f.state, LastNumber: f.state.LastSent(), Windows: f.share.node, Reachable: f.reachable})
}

func (f *fixture) commit(cmd *durablepb.Command) {
	f.seq++
	cmd.Run, cmd.Seq = 1, f.seq
	f.state.Commit(cmd)
}

func (f *fixture) send(to shardstate.Key, size int) uint64 {
	s := &durablepb.Send{Kind: to.Kind, Id: to.ID, Number: f.Number(f.now), Since: f.now.UnixNano(), Data: make([]byte, size)}
	f.commit(&durablepb.Command{Changes: []*durablepb.Change{{Kind: "k", Id: "sender", Sends: []*durablepb.Send{s}}}})
	return s.Number
}

func (f *fixture) confirm(to shardstate.Key, number uint64) bool {
	c := &durablepb.Confirmed{Kind: to.Kind, Id: to.ID, Number: number}
	ok := f.Confirm(c, f.now)
	if ok {
		f.commit(&durablepb.Command{Confirmed: []*durablepb.Confirmed{c}})
	}
	return ok
}

func (f *fixture) due() (all []Packet) {
	for p, ok := f.Due(f.now); ok; p, ok = f.Due(f.now) {
		all = append(all, p)
	}
	return all
}

// wantAfter advances the clock to the next attempt, and returns its packet.
func (f *fixture) wantAfter(t *testing.T, want time.Duration) Packet {
	t.Helper()
	got := f.Next(f.now).Sub(f.now)
	f.now = f.now.Add(got)
	due := f.due()
	if got != want || len(due) != 1 {
		t.Fatalf("got %d packets after %v, want one after %v", len(due), got, want)
	}
	return due[0]
}

func TestSendsArriveOnceAndInOrderDespiteLossAndRestarts(t *testing.T) {
	for seed := range uint64(50) {
		rnd, f := rand.New(rand.NewPCG(seed, 0)), newFixture(NewWindows(1, start))
		sent, taken, last := map[shardstate.Key][]uint64{}, map[shardstate.Key][]uint64{}, map[shardstate.Key]uint64{}
		var network []Packet
		var low uint64
		for step := 0; step < 200 || !f.Next(f.now).IsZero(); step++ {
			switch to := entity(rnd.IntN(4)); {
			case step == 5000:
				t.Fatalf("seed %d: the outbox does not drain", seed)
			case step >= 200 || rnd.IntN(4) == 0:
				f.now = f.now.Add(MinBackoff)
			case rnd.IntN(20) == 0:
				f.restart()
			default:
				sent[to] = append(sent[to], f.send(to, 0))
			}
			if network = append(network, f.due()...); len(network) == 0 {
				continue
			}
			i := rnd.IntN(len(network))
			p := network[i]
			if rnd.IntN(4) > 0 { // otherwise it is duplicated
				network = slices.Delete(network, i, i+1)
			}
			if rnd.IntN(3) == 0 { // it is lost
				continue
			}
			low = max(low, p.Low)
			for _, s := range p.Sends {
				if s.Number > last[p.To] && s.Number >= low {
					taken[p.To], last[p.To] = append(taken[p.To], s.Number), s.Number
				}
			}
			if rnd.IntN(3) > 0 {
				f.confirm(p.To, p.Sends[len(p.Sends)-1].Number)
			}
		}
		if !reflect.DeepEqual(taken, sent) || !f.Idle() {
			t.Fatalf("seed %d: took %v, want %v; %d sends and %d receivers are left", seed, taken, sent, f.state.Unconfirmed(), len(f.receivers))
		}
	}
}

func TestConfirmationCountsOnceAndOnlyAfterTransmission(t *testing.T) {
	f := newFixture(NewWindows(1, start))
	first := f.send(entity(0), 0)
	f.due()
	second := f.send(entity(0), 0)
	got := []bool{f.confirm(entity(1), first), f.confirm(entity(0), second), f.confirm(entity(0), first), f.confirm(entity(0), first)}
	if want := []bool{false, false, true, false}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestParkedSendIsNotTransmitted(t *testing.T) {
	f := newFixture(NewWindows(1, start))
	if f.send(shardstate.Key{ID: shardstate.ParkedPrefix + "1"}, 0); !f.Next(f.now).IsZero() {
		t.Error("a parked send is scheduled")
	}
}

func TestSilentReceiverIsRetriedUntilTheSendExpires(t *testing.T) {
	f := newFixture(NewWindows(1, start))
	f.send(entity(0), 0)
	var p Packet
	for _, ms := range []time.Duration{0, 500, 1000, 2000, 4000, 8000, 10_000, 10_000} {
		p = f.wantAfter(t, ms*time.Millisecond)
	}
	if p.Delayed(f.now) || !p.Delayed(start.Add(time.Minute)) || p.Expired(start.Add(23*time.Hour)) {
		t.Error("want the send to be delayed after a minute, and not to expire within a day")
	}
	f.now = start.Add(48 * time.Hour)
	f.restart()
	if p = f.wantAfter(t, 0); p.Expired(f.now) || !p.Expired(f.now.Add(time.Hour)) {
		t.Error("want a new primary to try an old send for an hour")
	}
}

func TestOtherActorsGetOneSendAtATime(t *testing.T) {
	f, to := newFixture(NewWindows(1, start)), shardstate.Key{ID: "actor"}
	first, second := f.send(to, 0), f.send(to, 0)
	f.Settle(f.wantAfter(t, 0), Refused, f.now)
	slow := f.wantAfter(t, MinBackoff)
	repeated := f.wantAfter(t, minAskTimeout+MinBackoff)
	if len(repeated.Sends) != 1 || slow.Timeout != firstAskTimeout || repeated.Timeout != 2*minAskTimeout {
		t.Errorf("got the asks %+v and %+v", slow, repeated)
	}
	if c := f.Settle(slow, Handled, f.now); c.GetNumber() != first || f.Awaits(repeated) {
		t.Errorf("got confirmation %v, want one for %d that also ends the repeated ask", c, first)
	}
	next := f.wantAfter(t, 0)
	if next.Sends[0].Number != second || !f.Awaits(next) {
		t.Errorf("got %+v, want to await send %d", next, second)
	}
	f.restart()
	if f.due(); f.Awaits(next) {
		t.Error("the outbox awaits an ask of an earlier run")
	}
}

func TestWindowsBoundUnansweredPackets(t *testing.T) {
	const shards, size = 4, windowBytes / 16
	w := NewWindows(shards, start)
	busy, other := newFixture(w), newFixture(w)
	for i := range 50 {
		busy.send(entity(i), size)
		other.send(entity(i), size)
	}
	first := busy.due()
	busy.confirm(first[0].To, first[0].Sends[0].Number)
	got := []int{len(first), len(busy.due()), len(other.due())}
	if want := []int{16, 1, 16 / shards}; !slices.Equal(got, want) {
		t.Errorf("got %v packets at first, after an answer and from another shard; want %v", got, want)
	}
	if busy.now = start.Add(windowPeriod); len(busy.due()) != 32 {
		t.Error("want a window of first attempts and one of retries in the next period")
	}
}

func TestUnreachableReceiversDelayNoOther(t *testing.T) {
	f := newFixture(NewWindows(1, start))
	for i := range 50 {
		f.send(shardstate.Key{Kind: "absent", ID: strconv.Itoa(i)}, windowBytes/16)
	}
	f.due()
	f.send(entity(0), 0)
	if p := f.wantAfter(t, 0); p.To != entity(0) {
		t.Errorf("got a packet for %v", p.To)
	}
}
