package proposal

import (
	"math/rand/v2"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestBallotsDecideOneViewPerNumber plays leaders and voters that lose most of what they say to each
// other: whatever two leaders decide under one number is the same view.
func TestBallotsDecideOneViewPerNumber(t *testing.T) {
	type voter struct {
		promised, under memberstate.Term
		acked           *memberstate.View
	}
	names := []string{"a", "b", "c", "d", "e"}
	quorum := func(has func(member.Node) bool) bool {
		count := 0
		for _, name := range names {
			if has(node(name)) {
				count++
			}
		}
		return count > len(names)/2
	}
	base, decidedOften := &memberstate.View{Number: 1}, 0
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 1))
		voters, ballots := map[string]*voter{}, map[string]*Ballot{}
		for _, name := range names {
			voters[name], ballots[name] = &voter{}, &Ballot{}
		}
		var decided *memberstate.View
		for counter := range uint64(40) {
			leader := names[rng.IntN(2)]
			b := ballots[leader]
			reaches := func(name string, t memberstate.Term) bool {
				return (name == leader || rng.IntN(3) > 0) && t.Compare(voters[name].promised) >= 0
			}
			switch {
			case b.Term.Compare(voters[leader].promised) < 0 || b.Term.Counter == 0 || rng.IntN(6) == 0:
				*b = Prepare(memberstate.Term{Counter: counter + 1, Leader: node(leader)})
				for _, name := range names {
					if v := voters[name]; reaches(name, b.Term) {
						if v.promised = b.Term; v.acked != nil {
							b.RecordUnfinished(v.acked, v.under)
						}
						b.RecordPromise(node(name))
					}
				}
			case quorum(b.HasPromise):
				next := b.Unfinished()
				if next == nil {
					next = &memberstate.View{Number: 2, Term: b.Term}
				}
				b.Propose(next, base, node(leader), false)
				for _, name := range names {
					if v := voters[name]; reaches(name, b.Term) {
						v.promised, v.under, v.acked = b.Term, b.Term, next
						b.RecordAck(false, node(name))
					}
				}
				if quorum(b.Acked) {
					if decided != nil && decided != next {
						t.Fatalf("seed %d: %v and %v are decided", seed, decided.Term, next.Term)
					}
					decided = next
				}
				b.RecordUnfinished(next, b.Term) // it is sent again until it is decided
			}
		}
		if decided != nil {
			decidedOften++
		}
	}
	if decidedOften < 400 {
		t.Errorf("a view was decided in %d of 500 runs, so little was tested", decidedOften)
	}
}

func TestBallot(t *testing.T) {
	a, b := node("a"), node("b")
	ballot := Prepare(memberstate.Term{Counter: 3, Leader: a})
	early, late := &memberstate.View{Number: 2}, &memberstate.View{Number: 2}
	ballot.RecordUnfinished(late, memberstate.Term{Counter: 2})
	ballot.RecordUnfinished(early, memberstate.Term{Counter: 1})
	if ballot.Unfinished() != late {
		t.Error("a view that was acknowledged under a lower term is finished")
	}
	ballot.Decided(early)
	if ballot.Unfinished() != nil {
		t.Error("what is decided is to be finished")
	}
	ballot.Propose(&memberstate.View{Number: 3, Term: ballot.Term}, early, a, true)
	ballot.RecordAck(false, b)
	if !ballot.Acked(b) || !ballot.HasPromise(b) || ballot.Quiet(b) || !ballot.Quiet(a) {
		t.Errorf("got %+v after an acknowledgement that was not quiet", ballot)
	}
	if ballot.Superseded(early) || !ballot.Superseded(&memberstate.View{Number: 3}) || !ballot.Superseded(&memberstate.View{Number: 4}) {
		t.Error("a proposal is overtaken by another view of its number, or a later one, and by no other")
	}
	if ballot.ClearProposal(); ballot.Acked(b) || !ballot.HasPromise(b) {
		t.Error("a promise lasts as long as its term, an acknowledgement as long as the proposal")
	}
}
