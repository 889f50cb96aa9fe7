package placement

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

func (s *sim) fits(int, int) bool {
	if s.fullChance == 0 || s.rnd.Float64() >= s.fullChance {
		return true
	}
	s.overflows["refusal"]++
	return false
}

// discard is the only way besides a crash in which the model lets a state be lost.
func (s *sim) discard(n *simNode, a Discard) {
	s.overflows["discard"]++
	if !n.m.isLeaving() {
		s.fail("%s discards states outside a leave", n)
	}
	for _, state := range a.States {
		delete(s.running[a.Kind], state.Slot)
	}
	s.after(s.within(300*time.Millisecond), func() {
		if !n.dead {
			_ = n.m.Step(s.now, Discarded{Kind: a.Kind, Slots: a.Slots})
			s.drain(n)
		}
	})
}

// Refusals are lost, duplicated and reordered like all messages, and must never leave a slot with two holders or none.
func TestRandomRefusals(t *testing.T) {
	race.SkipPure(t)
	overflows := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+max(*manySeeds, longtest.Pick[uint64](2, 16)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := newSim(t, seed)
			s.moves, s.slow, s.loss, s.fullChance, s.overflows = 1024, 2*time.Second, []float64{0.3, 0.05}[seed%2], 0.6, overflows
			for i := range 3 {
				s.up(s.start(fmt.Sprintf("10.0.0.%d:7001", i), simKinds...))
			}
			s.runFor(3 * time.Second)
			s.leave(s.nodes[0])
			for range 6 {
				s.runFor(s.within(2 * time.Second))
				s.randomChange()
			}
			s.runFor(10 * time.Second)
			s.loss, s.fullChance = 0, 0
			s.runFor(20 * time.Second)
			for _, n := range s.live() {
				for _, kind := range n.kinds {
					s.unpin(n, kind)
				}
			}
			s.decide("nothing", func(*View) {})
			s.runFor(20 * time.Second)
			s.settled()
		})
	}
	if overflows["refusal"] == 0 || overflows["discard"] == 0 {
		t.Errorf("got %v, want refusals and discarded states", overflows)
	}
}

// fullReceiver returns a lab in which y has no memory while *full is true, and a hand-off from x to it.
func fullReceiver(t *testing.T, full *bool) (*lab, Part) {
	l := newLab(t, "x", "y")
	l.machines["y"].cfg.Fits = func(int, int) bool { return !*full }
	l.enter("y", 2, "x", "y")
	l.flight = nil
	data := encodeStates([]SlotState{{Slot: 7, Data: []byte("state")}})
	return l, Part{ID: 1, Kind: "room", Epoch: issueEpoch(2) + 1, Slots: slotset.SetOf(7), Count: 1, Data: data}
}

func (l *lab) fromX(b Body) error {
	defer l.drain("y")
	return l.machines["y"].Step(l.now, Packet{Peer: labNode("x"), Message: Message{View: 2, Body: b}})
}

func TestRefusalIsFinal(t *testing.T) {
	full := true
	l, part := fullReceiver(t, &full)
	part.Refusable = true
	for range 2 {
		_ = l.fromX(part)
		if ack := l.take("y", "x", PartAck{})[0].msg.Body.(PartAck); !ack.Refused {
			t.Errorf("got %+v, want a refusal", ack)
		}
		full = false
	}
	_, _ = l.fromX(HandOffDone{ID: 1}), l.fromX(part)
	l.want("after a late copy of the part", 7, "")
}

// Such a sender would take a refusal for a confirmation.
func TestSenderThatCannotBeRefusedWaitsForRoom(t *testing.T) {
	full := true
	l, part := fullReceiver(t, &full)
	if err := l.fromX(part); !errors.Is(err, ErrLimit) || len(l.flight) > 0 {
		t.Errorf("got %v and the answers %v, want ErrLimit and none", err, l.flight)
	}
	full = false
	_ = l.fromX(part)
	l.want("with room", 7, "y")
}

func TestFullReceiverAcceptsTokensWithoutStates(t *testing.T) {
	for name, change := range map[string]func(*Part){
		"no states":        func(p *Part) { p.Data = nil },
		"discarded states": func(p *Part) { p.Required = true },
	} {
		l, part := fullReceiver(t, new(true))
		change(&part)
		_ = l.fromX(part)
		l.want(name, 7, "y")
	}
}

func TestConcurrentHandOffsShareTheRoom(t *testing.T) {
	l, part := fullReceiver(t, nil)
	l.machines["y"].cfg.Fits = func(size, promised int) bool { return size+promised <= 5*partSize }
	part.Refusable, part.Count, part.Data = true, 2, make([]byte, partSize)
	for id, refused := range []bool{false, false, true} {
		part.ID, part.Slots = uint64(id), slotset.SetOf(uint16(id))
		_ = l.fromX(part)
		if ack := l.take("y", "x", PartAck{})[0].msg.Body.(PartAck); ack.Refused != refused {
			t.Errorf("hand-off %d: got %+v, want refused %t", id, ack, refused)
		}
	}
}
