package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// Explanation is the response to GET /why.
type Explanation struct {
	Address string   `json:"address"`
	Status  string   `json:"status"`  // "" = it is no member
	Reasons []string `json:"reasons"` // reasons and remedies, a sentence each
}

func (h *Handler) why(r *http.Request) (any, error) {
	self := h.node.Self().Address
	address := cmp.Or(r.FormValue("member"), self)
	w, m := explain(snapshotOf(r.Context(), h.node), address)
	own := Report{}
	if address == self {
		own = h.ownReport()
	} else if m.Reachable {
		_ = h.get(r.Context(), address, "/node", &own) // without the service there it says nothing
	}
	switch {
	case own.Reason == "":
	case address == self && m.Address == "": // what others know of a non-member is no use here
		w.Reasons = append([]string{own.Reason}, remedies(own.Reason)...)
	default:
		w.Reasons = append(w.Reasons, "it says itself: "+own.Reason)
	}
	if err := h.needQuorum(); err != nil && m.Address != "" {
		w.Reasons = append(w.Reasons, err.Error())
	}
	if own.OtherCluster != "" {
		w.Reasons = append(w.Reasons, own.OtherCluster, yieldRemedy)
	}
	return w, nil
}

// yieldRemedy is what helps when two clusters have met and do not become one by themselves.
const yieldRemedy = "to make them one, say yield to the one that is to end; to keep both, correct the seeds of the node that knows both, or give one another name"

// remedies are what helps a node that is not let in, where the reason does not say it itself.
func remedies(reason string) (all []string) {
	for _, c := range []struct{ sign, remedy string }{
		{"settings differ", "make them equal, and start this node again"},
		{"only the first seed forms one", "start the first seed, the one at the head of the list; if it is gone for good, start all nodes with a list that begins with another one"},
		{"is still a member at this address", "wait: the process that ran there before is being removed"},
		{"has not answered", "start that node, or take it off the list of seeds if it is gone for good. If it runs, see whether another process has the address that this one advertises: that one gets the answers"},
	} {
		if strings.Contains(reason, c.sign) {
			all = append(all, c.remedy)
		}
	}
	return all
}

// reason is an error in the words for an operator; "" = none.
func reason(err error) string {
	if err == nil {
		return ""
	}
	return strings.TrimPrefix(err.Error(), "clusterd: ")
}

// explain tells what a snapshot knows of an address, and returns the member there, if any.
func explain(s clusterd.Snapshot, address string) (w Explanation, m clusterd.Member) {
	w = Explanation{Address: address, Reasons: []string{}}
	say := func(format string, args ...any) { w.Reasons = append(w.Reasons, fmt.Sprintf(format, args...)) }
	for _, o := range s.Members {
		if o.Address == address {
			m = o
		}
	}
	if m.Address == "" {
		say("no member has this address; %s", describeMembers(s.Members))
		say("if a process runs there, ask it by its own admin address: it knows who refuses it, or for whom it waits")
		return w, m
	}
	w.Status = m.Status.String()
	if !m.Reachable {
		say("it does not answer the members that watch it: its process has ended or is held still, or the network is cut; with a quorum the cluster removes it after a while")
	}
	for _, l := range s.BrokenLinks {
		if l.A == m.Node || l.B == m.Node {
			say("the link between %s and %s is broken, though others reach both: look at their logs for a certificate that is refused, else at the network between them; who joins becomes Up only once it works", l.A.Address, l.B.Address)
		}
	}
	switch m.Status {
	case member.Joining, member.WeaklyUp:
		say("it was let in and becomes Up by the next view, which takes a quorum of the members")
	case member.Leaving, member.Exiting:
		say("it was asked to leave, and hands over what it runs")
	case member.Down:
		say("it is to be removed, since it was unreachable for too long or an operator wanted it")
	case member.Up:
		if m.Reachable {
			say("it is a member like the others")
		}
	}
	if m.Address == s.Leader {
		say("it leads: of the reachable members that are Up or Leaving it has the lowest address")
	}
	if silent := unreachable(s.Members); !s.Converged && len(silent) > 0 {
		say("a new view is on its way and these members do not answer: %s", abbreviate(silent))
	}
	return w, m
}
