package sim

import (
	"fmt"
	"strings"
)

// SetNonVoting sets whether node id asks to be non-voting, from its next start on.
func (s *Sim) SetNonVoting(id int, nonVoting bool) {
	s.recordAction("nonvoting n%d %t", id, nonVoting)
	s.node(id).nonVoting = nonVoting
}

// voterText returns one line per node, which lists the voters of its newest decided view.
func (s *Sim) voterText(ids []int) []string {
	var out []string
	for _, n := range s.pick(ids) {
		v := n.seen.views.Decided
		if !n.running() || v == nil {
			continue
		}
		var voters []string
		for _, who := range votersOf(v) {
			voters = append(voters, s.incarnationText(who))
		}
		out = append(out, fmt.Sprintf("%s view %d: %s", name(n.id), v.Number, strings.Join(voters, " ")))
	}
	return out
}
