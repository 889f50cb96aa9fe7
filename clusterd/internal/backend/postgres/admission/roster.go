package admission

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pando-go/pando/seedjoin/member"
)

// Role is what a node may do. The values travel between nodes.
type Role uint8

// The roles.
const (
	Pending      Role = iota // it is not admitted, and neither serves nor calls
	Host                     // it serves shards
	Caller                   // it has no handlers, and only calls
	OtherProgram             // it shares no kind with the hosts or the data, and neither serves nor calls
)

// Peer is a node that takes part in admission.
type Peer struct {
	member.Node
	Process uint64 // random; unlike the UID, it outlasts a rejoin
}

// Status is what a node reports about itself. A pending node sends it periodically, and admitted ones reply.
type Status struct {
	View  uint64   `json:"view"`
	Role  Role     `json:"role"`
	Kinds []string `json:"kinds,omitempty"` // that its program declares, without the built-in ones
}

// Roster is one node's knowledge of which members are admitted.
type Roster struct {
	own      Status
	settled  Role // the role that each admission yields; Pending if it depends on the other programs
	self     member.Node
	members  []Peer // oldest first
	statuses map[member.Node]Status
}

// NewRoster returns the roster of a pending node. If role is Pending, the first admission chooses between
// Host and OtherProgram, for the life of the process.
func NewRoster(role Role, kinds []string) *Roster {
	return &Roster{own: Status{Kinds: kinds}, settled: role, statuses: map[member.Node]Status{}}
}

// Status returns this node's status.
func (r *Roster) Status() Status { return r.own }

// SetView adopts the members of a view, which must be ordered from the oldest to the youngest.
func (r *Roster) SetView(self member.Node, number uint64, members []Peer) {
	r.self, r.own.View, r.members = self, number, members
	maps.DeleteFunc(r.statuses, func(n member.Node, _ Status) bool { return r.rank(n) < 0 })
}

// Reset makes the node pending after its removal from the cluster.
func (r *Roster) Reset() {
	r.SetView(member.Node{}, 0, nil)
	r.own.Role = Pending
}

// Receive takes another node's status, and reports whether that node needs this one's.
func (r *Roster) Receive(from member.Node, s Status) (reply bool) {
	if r.rank(from) >= 0 && r.statuses[from].Role == Pending {
		r.statuses[from] = s
	}
	return s.Role == Pending && r.own.Role != Pending
}

// Others returns the other members.
func (r *Roster) Others() []Peer {
	return slices.DeleteFunc(slices.Clone(r.members), func(p Peer) bool { return p.Node == r.self })
}

// Decide admits this node if it can. If a proof is missing, it returns the members with which one would do.
// shares reports whether a proof with a peer has succeeded.
func (r *Roster) Decide(shares func(Peer) bool) (unproven []Peer) {
	if r.own.Role != Pending {
		return nil
	}
	admitted := slices.DeleteFunc(r.Others(), func(p Peer) bool { return r.statuses[p.Node].Role == Pending })
	if !r.isFirst() && !slices.ContainsFunc(admitted, shares) {
		return admitted
	}
	r.settled = cmp.Or(r.settled, r.compareKinds())
	r.own.Role = r.settled
	return nil
}

// isFirst reports whether this is the oldest member, and no other is admitted. A status of an earlier view
// does not count, because a member that has left since may have admitted its sender.
func (r *Roster) isFirst() bool {
	return r.rank(r.self) == 0 && !slices.ContainsFunc(r.Others(), func(p Peer) bool {
		s := r.statuses[p.Node]
		return s.Role != Pending || s.View != r.own.View
	})
}

// compareKinds returns Pending while the result depends on a member that has not reported or decided yet.
func (r *Roster) compareKinds() Role {
	role, undecided := Host, false
	for _, p := range r.Others() {
		s, reported := r.statuses[p.Node]
		common := slices.ContainsFunc(s.Kinds, func(kind string) bool { return slices.Contains(r.own.Kinds, kind) })
		switch {
		case s.Role == Host && common:
			return Host
		case !reported:
			undecided = true
		case len(s.Kinds) == 0 || common:
		case s.Role == Host:
			role = OtherProgram
		case s.Role == Pending && r.rank(p.Node) < r.rank(r.self):
			undecided = true
		}
	}
	if undecided {
		return Pending
	}
	return role
}

// rank returns the number of older members, or -1 for a node that is no member.
func (r *Roster) rank(n member.Node) int {
	return slices.IndexFunc(r.members, func(p Peer) bool { return p.Node == n })
}
