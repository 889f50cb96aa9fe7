package adminapi

import (
	"slices"
	"time"
)

// Cluster is the response to GET /cluster: one node's view of the membership.
type Cluster struct {
	ID                string   `json:"id"`                 // "" before the node has joined
	Node              string   `json:"node"`               // address of the responding node
	Leader            string   `json:"leader"`             // "" if no leader is known
	View              uint64   `json:"view"`               // number of the newest active view
	Converged         bool     `json:"converged"`          // no newer view is pending
	FinalizedProtocol uint32   `json:"finalized_protocol"` // the protocol version that the last upgrade has finalized
	ShuttingDown      bool     `json:"shutting_down"`      // the whole cluster is shutting down
	Members           []Member `json:"members"`            // sorted by address

	BrokenLinks [][2]string `json:"broken_links,omitempty"` // pairs of members that cannot reach each other, although others reach both

	Name     string    `json:"name,omitempty"`      // clusterd.Config.Name
	NoQuorum bool      `json:"no_quorum,omitempty"` // unreachable members have left the responding node without a quorum
	Removed  []Removal `json:"removed,omitempty"`   // the latest removals of the last week, newest first
}

// Member is one member of a [Cluster].
type Member struct {
	Address   string            `json:"address"`
	UID       string            `json:"uid"` // UID of the incarnation, in hexadecimal
	Status    string            `json:"status"`
	Reachable bool              `json:"reachable"`
	Leader    bool              `json:"leader"`
	AgeRank   int               `json:"age_rank"` // 1 for the oldest member; 0 if it was never Up
	Roles     []string          `json:"roles,omitempty"`
	Zone      string            `json:"zone,omitempty"`
	Version   string            `json:"version,omitempty"` // application version
	Protocol  uint32            `json:"protocol"`          // newest supported protocol version
	Kinds     []string          `json:"kinds,omitempty"`   // entity kinds that it hosts
	Meta      map[string]string `json:"meta,omitempty"`
	Started   time.Time         `json:"started,omitzero"` // when it started or last rejoined, by its own clock
}

// Removal records that a member was removed from the cluster.
type Removal struct {
	Address string    `json:"address"`
	UID     string    `json:"uid"`
	Time    time.Time `json:"time"`
	// Cause is left, overdue, unreachable, down or replaced. It is unknown if the removal was not observed.
	Cause    string `json:"cause"`
	Rejoined bool   `json:"rejoined,omitempty"` // a member runs at this address again
}

// Event is one event of GET /events. A snapshot comes first, then each change.
type Event struct {
	Type    string   `json:"type"` // its name in package engine, such as MemberChanged
	Text    string   `json:"text"` // human-readable description
	Cluster *Cluster `json:"cluster,omitempty"`
	Member  *Member  `json:"member,omitempty"`
	Cause   string   `json:"cause,omitempty"` // cause of a removal, as in engine.SelfRemoved; "" if none or unknown
	Lost    bool     `json:"lost,omitempty"`  // the member has reported that its leave has lost queued work, messages or a state
}

// Explanation is the response to GET /why.
type Explanation struct {
	Address string   `json:"address"`
	Status  string   `json:"status"`  // "" if the node is not a member
	Reasons []string `json:"reasons"` // reasons and suggested fixes, one sentence each
}

// Member returns the member at an address.
func (c Cluster) Member(address string) (Member, bool) {
	if i := slices.IndexFunc(c.Members, func(m Member) bool { return m.Address == address }); i >= 0 {
		return c.Members[i], true
	}
	return Member{}, false
}

// Unreachable returns the addresses of the unreachable members.
func (c Cluster) Unreachable() (addresses []string) {
	for _, m := range c.Members {
		if !m.Reachable {
			addresses = append(addresses, m.Address)
		}
	}
	return addresses
}
