package sharding

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Counts holds the gauges and totals of a node's sharding service.
type Counts struct {
	Kinds      []KindCounts // kinds that this node hosts, sorted by name
	Waiting    int          // messages buffered for unavailable slots
	Forwarded  uint64       // messages forwarded to another node
	Moved      uint64       // slots handed off to other nodes
	Expired    uint64       // messages that waited too long
	Passivated uint64       // idle entities that were stopped
	Corrected  uint64       // messages whose sender had a stale route to the slot

	DroppedAsks uint64 // asks that were skipped because their timeout had passed
	Refused     uint64 // messages that became dead letters because of overload
}

// KindCounts holds the counts of one kind.
type KindCounts struct {
	Kind     string
	Slots    int // slots that this node owns
	Entities int // entities running on this node
}

// Timing holds the message latencies of a kind on a node since the node started. It samples one
// message in 64, and includes every message that was buffered for its entity.
type Timing = router.Timing

// Timings returns the timings of the kinds that n hosts, sorted by name. The result is empty if
// sharding is not installed on n.
func Timings(n *clusterd.Node) []Timing {
	s, ok := n.ServiceHandle().Attachment(serviceName).(*service)
	if !ok {
		return nil
	}
	return s.tokens.Timings()
}

// Stats returns the counts of n. The result is zero if sharding is not installed on n.
func Stats(n *clusterd.Node) Counts { return stats(wrapNode(n)) }

func stats(n node) Counts {
	s, ok := n.Attachment(serviceName).(*service)
	if !ok {
		return Counts{}
	}
	r := s.tokens
	c := Counts{
		Waiting: int(r.Waiting.Load() + r.Parked.Load()), Forwarded: r.Forwarded.Load(), Moved: r.Moved.Load(),
		Expired: r.Expired.Load(), Passivated: r.Passivated.Load(), Corrected: r.Corrected.Load(),
	}
	for _, kind := range s.tokens.Kinds() {
		slots, entities := s.tokens.Count(kind)
		c.Kinds = append(c.Kinds, KindCounts{kind, slots, entities})
		shed := s.tokens.Shed(kind)
		c.DroppedAsks += shed.DroppedAsks
		c.Refused += shed.Refused
	}
	return c
}
