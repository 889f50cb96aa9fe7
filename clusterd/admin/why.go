package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/seedjoin/member"
)

func (h *Handler) why(r *http.Request) (any, error) {
	self := h.node.Self().Address
	address := cmp.Or(r.FormValue("member"), self)
	o := h.survey(r.Context())
	w, m := explain(snapshotOf(r.Context(), h.node), address)
	own := o.Report(address)
	switch {
	case own.Reason == "" || own.Kinds == nil:
	case address == self && m.Address == "": // what others know of a non-member is no use here
		w.Reasons = append([]string{own.Reason}, remedies(own.Reason)...)
	default:
		w.Reasons = append(w.Reasons, "the node reports: "+own.Reason)
		w.Reasons = append(w.Reasons, remedies(own.Reason)...)
	}
	if i := slices.IndexFunc(o.Cluster.Removed, func(r adminapi.Removal) bool { return r.Address == address }); i >= 0 {
		if removal := o.Cluster.Removed[i]; removal.Rejoined {
			w.Reasons = append(w.Reasons, describeRemoval(removal)+", and has rejoined")
		} else {
			w.Reasons = slices.Insert(w.Reasons, 0, describeRemoval(removal))
		}
	}
	for _, p := range o.Problems {
		affectsAll := p.Code == health.QuorumLost.Code || p.Code == health.SeparateCluster.Code
		explained := p.Text == own.Reason || p.Code == health.MembersUnreachable.Code
		if affectsAll || p.Member == address && !explained {
			w.Reasons = append(w.Reasons, p.Text, p.Remedy)
		}
	}
	return w, nil
}

// yieldRemedy is the remedy for two clusters that have detected each other and do not merge automatically.
const yieldRemedy = "to merge them, run pandoctl yield on the cluster that should dissolve; if they are different services, give them separate seeds or names"

// remedies returns the remedies for an unhealthy node whose reason does not include one.
func remedies(reason string) (all []string) {
	for _, c := range []struct{ sign, remedy string }{
		{"external lease", "check that the members can reach the store of the external lease, and may read and update the lease; they then resume automatically, unless other members removed them and have all stopped since; in that case, run pandoctl recover"},
		{"settings differ", "make the settings equal and restart this node"},
		{"only the first seed forms one", "start the first seed in the list; if it is permanently lost, start all nodes with a list that begins with another seed"},
		{"is still a member at this address", "wait until the previous process at this address has been removed"},
		{"has not answered", "start that node, or remove it from the seeds if it is permanently lost. If it is running, check whether another process listens on this node's advertised address and receives its replies"},
	} {
		if strings.Contains(reason, c.sign) {
			all = append(all, c.remedy)
		}
	}
	return all
}

// reason returns the text of an error for an operator, or "" for nil.
func reason(err error) string {
	if err == nil {
		return ""
	}
	return strings.TrimPrefix(err.Error(), "clusterd: ")
}

// explain describes the state of an address in a snapshot, and returns the member there, if any.
func explain(s clusterd.Snapshot, address string) (w adminapi.Explanation, m clusterd.Member) {
	w = adminapi.Explanation{Address: address, Reasons: []string{}}
	say := func(format string, args ...any) { w.Reasons = append(w.Reasons, fmt.Sprintf(format, args...)) }
	for _, o := range s.Members {
		if o.Address == address {
			m = o
		}
	}
	if m.Address == "" {
		say("no member has this address; %s", describeMembers(s.Members))
		say("if a process runs there, query its own admin address to see which node refuses it or what it is waiting for")
		return w, m
	}
	w.Status = m.Status.String()
	if !m.Reachable {
		say("it is not responding to heartbeats: its process has exited or is paused, or the network is partitioned; a cluster with a quorum removes it automatically")
	}
	for _, l := range s.BrokenLinks {
		if l.A == m.Node || l.B == m.Node {
			say("the link between %s and %s is broken, although other nodes reach both: check their logs for a rejected certificate, then the network between them; a joining node becomes Up only once the link is restored", l.A.Address, l.B.Address)
		}
	}
	switch m.Status {
	case member.Joining, member.WeaklyUp:
		say("it was admitted and becomes Up in the next view, which requires a quorum")
	case member.Leaving, member.Exiting:
		say("it was asked to leave and is handing off its entities")
	case member.Down:
		say("it is marked for removal, because it was unreachable for too long or an operator downed it")
	case member.Up:
		if m.Reachable {
			say("it is a full member")
		}
	}
	if m.Address == s.Leader {
		say("it is the leader, because it has the lowest address among the reachable members that are Up or Leaving")
	}
	if silent := unreachable(s.Members); !s.Converged && len(silent) > 0 {
		say("a new view is pending, and these members are not responding: %s", abbreviate(silent))
	}
	return w, m
}
