package endpoint

import (
	"fmt"
	"testing"
	"time"
)

const address = "a:1"

// input is one call of a State's method.
type input struct {
	method string
	node   Node
	ip     string
	busy   bool
}

func (in input) apply(s *State) Change {
	switch in.method {
	case "Called":
		return s.Called(in.node.UID, in.ip)
	case "Answered":
		return s.Answered(in.node, in.ip, in.busy)
	case "Told":
		s.Told(Location{in.node.UID, in.ip})
		return s.change(Unchanged)
	case "Known":
		return s.Known(in.node)
	}
	return s.Removed(in.node)
}

// inputs returns all inputs about three incarnations each of the owner and two other nodes.
func inputs() (all []input) {
	for _, at := range []string{address, "b:1", "c:1"} {
		for uid := range uint64(3) {
			n := Node{at, uid + 1}
			all = append(all, input{method: "Known", node: n}, input{method: "Removed", node: n},
				input{"Answered", n, "dialed", false}, input{"Answered", n, "dialed", true})
			if at == address {
				all = append(all, input{method: "Called", node: n, ip: "source"}, input{method: "Told", node: n, ip: "hint"})
			}
		}
	}
	return all
}

// model is the obvious account of the owner. It ignores all other nodes.
type model struct{ newest, removed, member uint64 }

func (m model) after(in input) model {
	if in.node.Address != address || in.method == "Told" {
		return m
	}
	m.newest = max(m.newest, in.node.UID)
	switch in.method {
	case "Known":
		m.member = max(m.member, in.node.UID)
	case "Removed":
		m.removed = max(m.removed, in.node.UID)
	}
	return m
}

// TestAllSequences visits every state that any sequence of the inputs can reach, and tries each input there.
func TestAllSequences(t *testing.T) {
	type pair struct {
		State
		model
	}
	start := pair{State: New(address)}
	paths, queue := map[pair]string{start: ""}, []pair{start}
	for ; len(queue) > 0; queue = queue[1:] {
		before := queue[0]
		for _, in := range inputs() {
			after := pair{before.State, before.model.after(in)}
			change := in.apply(&after.State)
			if fault := check(before.State, after.State, after.model, in, change); fault != "" {
				t.Fatalf("%s\nafter%s %v\nchange %+v\nstate %+v", fault, paths[before], in, change, after.State)
			}
			if _, seen := paths[after]; !seen {
				paths[after], queue = fmt.Sprint(paths[before], " ", in), append(queue, after)
			}
		}
	}
	t.Logf("%d states", len(paths))
}

// check returns the rule that a step has broken, or "".
func check(before, after State, m model, in input, c Change) string {
	newest, _, removed := after.Owner()
	handshake, byOwner := in.method == "Called" || in.method == "Answered", in.node.Address == address
	last, again := after.LastSeen(), after
	repeated := in.apply(&again)
	switch {
	case newest != m.newest || removed != m.removed:
		return "another node has affected the owner's UIDs"
	case m.member > m.removed && after.IsAlias():
		return "the address of a member is an alias"
	case c.Refused() && after != before:
		return "a refused input has changed the state"
	case handshake && !c.Refused() && after.Current() != in.node:
		return "an accepted node is not current"
	case handshake && byOwner && c.Refused() != (in.node.UID < m.newest):
		return "the owner must be refused if and only if it is outdated"
	case in.busy && !byOwner && after.Current().Address != before.Current().Address:
		return "an alias has replaced a node that is in use"
	case in.method == "Answered" && !in.busy && before.IsAlias() && c.Kind == Foreign:
		return "an alias keeps another node out"
	case last != Location{} && last.UID < newest:
		return "the location is of an outdated incarnation"
	case !byOwner && last != before.LastSeen():
		return "another node has affected the location"
	case last.IP != "dialed" && before.LastSeen() == Location{last.UID, "dialed"}:
		return "an unconfirmed address has replaced a confirmed one"
	case (after.Confirmed() == last) != (last.IP == "dialed" || last.IP == ""):
		return "Confirmed misreports the location"
	case handshake && byOwner && !c.Refused() && last.IP == "":
		return "a handshake has left no location"
	case c.Old != before.Current() || c.OldRemoved != before.IsRemoved():
		return "the change misreports the old node"
	case in.method != "Removed" && (c.Replaced() || c.Kind == Identified) != (after.Current() != before.Current()):
		return "the change misreports a new node"
	case c.Kind == Ended && !(after.IsRemoved() && after.HasEnded(before.Current().UID)):
		return "an ended incarnation is not removed"
	case after.Current().UID != 0 && after.HasEnded(after.Current().UID) != after.IsRemoved():
		return "HasEnded and IsRemoved disagree"
	case again != after || repeated.Kind != Unchanged && !repeated.Refused():
		return "the input is not idempotent"
	}
	return ""
}

func TestResetKeepsOnlyLocation(t *testing.T) {
	s := New(address)
	s.Known(Node{address, 5})
	s.Answered(Node{address, 5}, "dialed", false)
	s = s.Reset()
	if got := s.Current().UID; got != 0 {
		t.Errorf("got UID %d, want none", got)
	}
	s.Removed(Node{address, 4})
	s.Called(5, "source")
	if got, want := s.LastSeen(), (Location{5, "dialed"}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLookupIsReportedOnceAndExpires(t *testing.T) {
	var l Lookup
	now := time.Unix(1, 0)
	if l.Failed(now, "down") || l.Reason(now) != "" || l.Succeeded() {
		t.Error("a single failure was reported")
	}
	reports := 0
	for range 10 {
		if now = now.Add(time.Second); l.Failed(now, "down") {
			reports++
		}
	}
	if reports != 1 || l.Reason(now) != "down" {
		t.Errorf("got %d reports and the reason %q, want 1 and down", reports, l.Reason(now))
	}
	if got := l.Reason(now.Add(lookupTTL + 1)); got != "" {
		t.Errorf("got %q long after the last failure", got)
	}
	if !l.Succeeded() || l.IsFailing() {
		t.Error("a success did not end the failures")
	}
}
