package sim

import (
	"fmt"
	"strings"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/seedjoin"
)

// SetNonVoting sets whether node id asks to be non-voting, from its next start on.
func (s *Sim) SetNonVoting(id int, nonVoting bool) {
	s.recordAction("nonvoting n%d %t", id, nonVoting)
	s.node(id).nonVoting = nonVoting
}

// SetProtocol limits the protocol version of node id from its next start on, as in an older
// release; 0 = the newest.
func (s *Sim) SetProtocol(id int, protocol uint32) {
	s.recordAction("protocol n%d %d", id, protocol)
	s.node(id).maxProtocol = protocol
}

func versions(newest uint32) seedjoin.Versions {
	if newest == 0 {
		return seedjoin.Versions{}
	}
	return seedjoin.Versions{Min: 1, Max: min(newest, member.Protocol)}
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
