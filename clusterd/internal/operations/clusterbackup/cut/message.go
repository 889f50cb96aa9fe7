package cut

import (
	"context"
	"time"
)

// Round identifies a request and its reply. The values are part of the wire format.
type Round string

// The rounds of an attempt, and the request that abandons it.
const (
	Survey Round = "survey"
	Pause  Round = "pause"
	Freeze Round = "freeze"
	Abort  Round = "abort"
)

// Position is the progress of a shard whose primary holds its lease.
type Position struct {
	Shard             int
	Run               uint64 // identifies one unbroken period in which one node serves the shard
	Accepted, Applied uint64 // the newest commands of the run that have reached these stages
}

// Request is a message from the coordinator to a participant.
type Request struct {
	To        string
	Attempt   uint64
	Round     Round
	Positions []Position // for Freeze: the participant's reply to Pause
}

// Reply is a participant's response to a request.
type Reply struct {
	Attempt   uint64
	Round     Round
	Refusal   string // the reason why the request failed, or ""
	Positions []Position
}

// Frozen is one host's share of a cut.
type Frozen struct {
	Store    uint64        // identifies the cluster's data
	Protocol uint32        // the protocol version that the states need
	Bytes    int64         // their approximate size
	Paused   time.Duration // how long the host held back proposals

	// Export calls put with the states as the keys and values of a store. It can be used once.
	Export func(put func(key, value []byte) error) error `json:"-"`
	// Release must be called when the share is no longer needed. Any goroutine may call it, also repeatedly.
	Release func() `json:"-"`
}

// Host is the service that runs a node's [Participant].
type Host interface {
	// HostedShards returns the number of shards in the cluster, or 0 if the node is not a host.
	HostedShards() int
	// Cut handles a request, and returns the states after a successful Freeze.
	Cut(context.Context, Request) (Reply, *Frozen, error)
}

// PauseLimit returns the longest pause in a cluster whose leases last for the given time. It exceeds
// one second only with the timings for slow networks.
func PauseLimit(lease time.Duration) time.Duration { return max(time.Second, lease/2) }
