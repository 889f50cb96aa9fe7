// Package endpoint decides which node is at an address.
//
// The node that advertises an address is its owner. A dial may also reach another node, for which the
// address is then an alias. A deliberate alias such as localhost looks the same as a stale DNS record, so
// an alias is provisional. Its UIDs are kept apart from the owner's, and it ends when the owner appears.
//
// A [State] is a pure state machine: it has no I/O, clock or lock. Each input returns a [Change], whose
// effects on connections, queues and watches the caller performs. These invariants hold:
//
//   - The owner's UID and its removed UID never decrease, and no other node affects them.
//   - The address of a member is never an alias.
//   - A remembered IP address never belongs to an outdated incarnation of the owner.
package endpoint

// Node is one incarnation, under the address that it advertises.
type Node struct {
	Address string
	UID     uint64
}

// Location is where an incarnation of the owner was last seen. The zero value means nowhere.
type Location struct {
	UID uint64
	IP  string // ip:port
}

// Kind classifies a Change.
type Kind uint8

const (
	Unchanged  Kind = iota
	Identified      // the first incarnation is known
	Restarted       // a newer incarnation has replaced Old
	Corrected       // the owner has replaced an alias
	Redirected      // an alias has replaced another node
	Ended           // the current incarnation was removed
	Pruned          // only incarnations that are not current were removed
	Outdated        // refused: a newer incarnation is known
	Foreign         // refused: the address is held by another node
)

// Change is the result of an input.
type Change struct {
	Kind       Kind
	Old        Node   // the node that was current before the input
	OldRemoved bool   // Old had been removed before the input
	Newest     uint64 // with Outdated: the newest UID of the input's address
}

// Replaced reports whether another node has taken the place of Old.
func (c Change) Replaced() bool {
	return c.Kind == Restarted || c.Kind == Corrected || c.Kind == Redirected
}

// Refused reports whether the input's node must not be used at this address.
func (c Change) Refused() bool { return c.Kind == Outdated || c.Kind == Foreign }

// State is what is known about one address. It can be copied and compared.
type State struct {
	owner  history
	alias  history // zero unless the address is an alias
	member uint64  // the owner's highest UID that the cluster has reported

	last   Location
	dialed bool // last comes from an outbound connection

	// Lookup tracks the failures to resolve the address.
	Lookup Lookup
}

// history holds the incarnations of the node that advertises an address.
type history struct {
	Node            // the newest; its UID is 0 if none is known
	previous uint64 // the incarnation known before that
	removed  uint64 // this incarnation, and all before it, were removed
}

// New returns the state of an unknown address.
func New(address string) State { return State{owner: history{Node: Node{Address: address}}} }

// Current returns the node to which the address leads. Its UID is 0 if that is unknown.
func (s *State) Current() Node { return s.current().Node }

// IsAlias reports whether the current node advertises another address.
func (s *State) IsAlias() bool { return s.alias.UID != 0 }

// IsRemoved reports whether the current incarnation was removed.
func (s *State) IsRemoved() bool { return s.current().isRemoved() }

// HasEnded reports whether a removal covers uid, which is an incarnation that was reached at this address.
func (s *State) HasEnded(uid uint64) bool {
	return uid <= s.current().removed || uid <= s.owner.removed && uid != s.alias.UID
}

// Owner returns the owner's newest UID, the one known before it, and its highest removed one. Each is 0 if
// there is none.
func (s *State) Owner() (newest, previous, removed uint64) {
	return s.owner.UID, s.owner.previous, s.owner.removed
}

// LastSeen returns where the owner was last seen. Only a handshake with that very incarnation counts
// there, because the IP address may have passed to a namesake in another cluster.
func (s *State) LastSeen() Location { return s.last }

// Confirmed is LastSeen if a dial has reached the owner there, and otherwise the zero Location.
func (s *State) Confirmed() Location {
	if !s.dialed {
		return Location{}
	}
	return s.last
}

// Told records where another node has reached the owner. It does not replace what a dial has confirmed,
// unless it is about a newer incarnation.
func (s *State) Told(at Location) {
	if at.UID >= s.owner.UID && at.UID > s.owner.removed && (at.UID > s.last.UID || at.UID == s.last.UID && !s.dialed) {
		s.last, s.dialed = at, false
	}
}

// Reset returns the state with which this node's next incarnation starts. It keeps only the location.
func (s *State) Reset() State {
	next := New(s.owner.Address)
	next.last, next.dialed = s.last, s.dialed
	return next
}

// Called records an inbound handshake of the owner. ip is its source address with the advertised port, or
// "". NAT can make that useless, so it does not replace an address that a dial has confirmed.
func (s *State) Called(uid uint64, ip string) Change {
	c := s.observe(&s.owner, uid)
	if !c.Refused() && ip != "" && !s.dialed {
		s.last = Location{uid, ip}
	}
	return c
}

// Answered records that a dial has reached n at ip, which may be "". busy reports that connections to the
// current node are in use. They keep a name with several nodes from switching between them.
func (s *State) Answered(n Node, ip string, busy bool) Change {
	h := s.historyOf(n.Address)
	if h == nil {
		return s.redirect(n, busy)
	}
	c := s.observe(h, n.UID)
	if !c.Refused() && ip != "" && h == &s.owner {
		s.last, s.dialed = Location{n.UID, ip}, true
	}
	return c
}

// Known records that n is a member. It changes nothing unless n is the owner or the alias's node.
func (s *State) Known(n Node) Change {
	h := s.historyOf(n.Address)
	if h == nil {
		return s.change(Unchanged)
	}
	if h == &s.owner && n.UID > h.removed {
		s.member = max(s.member, n.UID)
		return s.observe(h, max(n.UID, h.UID))
	}
	if h != s.current() {
		return s.change(Unchanged)
	}
	return s.observe(h, n.UID)
}

// Removed records that n and its predecessors were removed. It changes nothing unless n is the owner or the
// alias's node.
func (s *State) Removed(n Node) Change {
	h := s.historyOf(n.Address)
	if h == nil || n.UID <= h.removed {
		return s.change(Unchanged)
	}
	c := s.change(Pruned)
	if h == s.current() && h.UID <= n.UID {
		c.Kind = Ended
	}
	h.removed, h.UID = n.UID, max(h.UID, n.UID)
	if h == &s.owner && s.last.UID <= n.UID {
		s.forgetLocation()
	}
	return c
}

// observe makes incarnation uid of h current, unless a newer one is known.
func (s *State) observe(h *history, uid uint64) Change {
	c := s.change(Unchanged)
	switch {
	case uid < h.UID:
		c.Kind, c.Newest = Outdated, h.UID
		return c
	case h != s.current():
		c.Kind, s.alias = Corrected, history{}
	case h.UID == 0:
		c.Kind = Identified
	case uid > h.UID:
		c.Kind = Restarted
	}
	if uid > h.UID {
		h.previous, h.UID = h.UID, uid
	}
	if h == &s.owner && s.last.UID < uid {
		s.forgetLocation()
	}
	return c
}

// redirect makes the address an alias of n. An owner that is no member gives way to a newer node, which may
// be its successor under another address.
func (s *State) redirect(n Node, busy bool) Change {
	ownerHolds := !s.IsAlias() && !s.owner.isRemoved() && n.UID <= s.owner.UID
	if s.member > s.owner.removed || ownerHolds || busy {
		return s.change(Foreign)
	}
	c := s.change(Redirected)
	if c.Old.UID == 0 {
		c.Kind = Identified
	}
	s.alias = history{Node: n}
	return c
}

func (s *State) change(k Kind) Change {
	return Change{Kind: k, Old: s.Current(), OldRemoved: s.IsRemoved()}
}

func (s *State) forgetLocation() { s.last, s.dialed = Location{}, false }

func (s *State) current() *history {
	if s.IsAlias() {
		return &s.alias
	}
	return &s.owner
}

// historyOf returns the history of the node that advertises an address, or nil.
func (s *State) historyOf(address string) *history {
	switch {
	case address == s.owner.Address:
		return &s.owner
	case s.IsAlias() && address == s.alias.Address:
		return &s.alias
	}
	return nil
}

func (h *history) isRemoved() bool { return h.UID != 0 && h.UID <= h.removed }
