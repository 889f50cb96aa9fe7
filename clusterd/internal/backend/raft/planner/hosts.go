package planner

import (
	"encoding/binary"
	"encoding/hex"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// Host is a member that keeps shards.
type Host struct {
	ID       uint64
	Node     member.Node
	Zone     string
	Leaving  bool
	Standby  bool   // it is never a primary
	Recovers bool   // it answers replicas that recover, unlike the first release
	UpNumber uint64 // the order in which members became Up
	Version  string // of its program

	LeaveTime    time.Duration // how long it may take to leave
	KnowsFitness bool          // as the coordinator, it avoids unfit hosts, unlike earlier releases
}

// HostSet holds the hosts of a view.
type HostSet struct {
	// Hosts lists the hosts that are members now, sorted by address.
	Hosts []Host
	// ByID also contains former members, for as long as their stores have replicas.
	ByID map[uint64]Host
	// Unfit lists the hosts that are planned like standbys for the time being: see package fitness.
	Unfit []uint64
}

// Coordinator is the one host that forms the store and plans: of those that stay, the one with
// the lowest address. It is a function of the view, so there is one for each.
func (c *HostSet) Coordinator() (Host, bool) {
	for _, h := range c.Hosts {
		if !h.Leaving {
			return h, true
		}
	}
	return Host{}, false
}

// Replaced tells that another store is now where this one was: its disk was lost.
func (c *HostSet) Replaced(id uint64) bool {
	at := c.ByID[id].Node.Address
	i, ok := slices.BinarySearchFunc(c.Hosts, at, func(h Host, a string) int { return member.CompareAddress(h.Node.Address, a) })
	return ok && c.Hosts[i].ID != id
}

// IDs are the stores of the hosts.
func (c *HostSet) IDs() (ids []uint64) {
	for _, h := range c.Hosts {
		ids = append(ids, h.ID)
	}
	return ids
}

// ForgetLeaves is for a node that misses views: a host that it saw leave may come back and crash
// meanwhile, and a group is never made smaller for a crash.
func (c *HostSet) ForgetLeaves() {
	for id, h := range c.ByID { // order: each is for itself
		h.Leaving = false
		c.ByID[id] = h
	}
}

func FormatID(id uint64) string { return hex.EncodeToString(binary.BigEndian.AppendUint64(nil, id)) }

// ParseID is the inverse of FormatID; 0 if text is none.
func ParseID(text string) uint64 {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(b)
}

// nodeOf names a store in a plan: in the order of ids.
func nodeOf(id uint64) slots.Node { return slots.Node(FormatID(id)) }

func idOfNode(n slots.Node) uint64 { return ParseID(string(n)) }

func holders(units [][]slots.Node) map[slots.Node]bool {
	set := map[slots.Node]bool{}
	for _, u := range units {
		for _, n := range u {
			set[n] = true
		}
	}
	return set
}
