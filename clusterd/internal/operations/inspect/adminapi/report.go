package adminapi

import "github.com/pando-go/pando/clusterd/ring"

// Report is the response to GET /node: a node's own state.
type Report struct {
	Address         string            `json:"address"`
	Status          string            `json:"status"`              // "" before it has joined
	Healthy         bool              `json:"healthy"`             // it accepts work; it may still have problems
	Reason          string            `json:"reason,omitempty"`    // why it is unhealthy
	Starting        bool              `json:"starting,omitempty"`  // it is Up, and unhealthy only because it is loading or has just finished
	NoAdmin         bool              `json:"no_admin,omitempty"`  // it has no admin service, so its health is not known
	LogLevel        string            `json:"log_level,omitempty"` // "" if it cannot be changed
	Kinds           []Kind            `json:"kinds"`
	Moves           []Move            `json:"moves,omitempty"`
	WaitingMessages int               `json:"waiting_messages"` // messages buffered until their entity has a hosting node
	QueuedMessages  int               `json:"queued_messages"`  // messages that wait for busy entities of this node
	DeadLetters     map[string]uint64 `json:"dead_letters"`     // by reason, since the node started; without admin requests to removed members
	Traffic         Traffic           `json:"traffic"`
	Store           *Store            `json:"store,omitempty"`
	Ring            *ring.Status      `json:"ring,omitempty"`
	// ReplicatedFault is the error that prevents replicated data from being stored, if any.
	ReplicatedFault string `json:"replicated_fault,omitempty"`
	// OtherCluster describes a separate cluster of the same name, and what will happen.
	OtherCluster string `json:"other_cluster,omitempty"`

	Release string `json:"release,omitempty"` // version of Pando's module
	Memory  Memory `json:"memory"`
	// Heap is set if the node knows a limit for its heap.
	Heap *Heap `json:"heap,omitempty"`
	// Database is set if the node stores typed entities in an external database. Kinds then counts only
	// the cached ones.
	Database *Database `json:"database,omitempty"`
	// Findings lists the problems that do not follow from other fields. [Overview] lists all problems.
	Findings []Problem `json:"findings,omitempty"`
}

// Kind counts a node's entities and slots of one kind.
type Kind struct {
	Kind     string `json:"kind"`
	Durable  bool   `json:"durable"`
	Entities int    `json:"entities"`
	Slots    int    `json:"slots"` // 0 if durable: see /shards
}

// Move is the progress of a hand-off of one kind's slots to or from a node.
type Move struct {
	Kind      string  `json:"kind"`
	Slots     int     `json:"slots"`
	SlotsLeft int     `json:"slots_left"`
	Bytes     uint64  `json:"bytes"`       // entity state sent so far
	ETA       float64 `json:"eta_seconds"` // 0 if not known yet
}

// Store is the state of a node's durable entities: see durable.Status.
type Store struct {
	Ready        bool    `json:"ready"`
	WaitingFor   string  `json:"waiting_for,omitempty"` // set while it is not ready
	Fault        string  `json:"fault,omitempty"`
	Unused       bool    `json:"unused,omitempty"` // the store belongs to another cluster or node
	Used         int64   `json:"used_bytes"`
	Free         int64   `json:"free_bytes"`
	Full         bool    `json:"full"`
	MemoryFull   bool    `json:"memory_full,omitempty"`   // the node is at durable.Config.MemoryLimit
	WriteTime    float64 `json:"write_seconds"`           // recent write latency, including the sync
	SlowWrites   string  `json:"slow_writes,omitempty"`   // the write latency as text, if it is unusually high
	Lag          uint64  `json:"lag"`                     // largest number of changes by which a replica trails a primary on this node
	Recovering   int     `json:"recovering"`              // replicas that are catching up
	FailedShards []int   `json:"failed_shards,omitempty"` // shards whose replica here has stopped

	Undelivered int `json:"undelivered,omitempty"` // messages sent by durable entities that were never handled

	NearlyFull   bool           `json:"nearly_full,omitempty"`
	Replicas     int            `json:"replicas,omitempty"`      // replication factor; 0 on a proxy
	NodesMissing int            `json:"nodes_missing,omitempty"` // hosts that the cluster is short of Replicas
	Behind       map[string]int `json:"behind,omitempty"`        // replicas that trail a primary on this node, by address
}

// Database is a node's view of the external database that stores its typed entities.
type Database struct {
	System      string `json:"system"`       // such as "PostgreSQL"
	Available   bool   `json:"available"`    // the node's latest renewal of its lease has succeeded
	CachedBytes int64  `json:"cached_bytes"` // size of the entities in the node's memory
}

// Memory compares the memory that a process cannot give back with the limit that it is closest to:
// either its anonymous memory with the size of its container or machine, which is known on Linux
// only, or its live heap with what GOMEMLIMIT, or the default that replaces it, leaves for the heap.
type Memory struct {
	Used  uint64 `json:"used_bytes"`
	Limit uint64 `json:"limit_bytes"` // 0 if no limit is known
}

// Heap bounds the memory that a node's in-memory entities need elsewhere, and what it can take over from others.
type Heap struct {
	Live uint64 `json:"live_bytes"`
	Room uint64 `json:"room_bytes"` // beyond this, the node refuses moving states
}

// Traffic counts the messages and bytes that a node has exchanged with other nodes since it
// started.
type Traffic struct {
	Sent          uint64  `json:"sent"` // actor messages
	Received      uint64  `json:"received"`
	SentBytes     uint64  `json:"sent_bytes"`
	ReceivedBytes uint64  `json:"received_bytes"`
	Queued        int     `json:"queued_bytes"`        // unsent or unacknowledged
	AckLatency    float64 `json:"ack_latency_seconds"` // recent latency of the slowest peer
}

// Peer is an element of the response to GET /peers: the traffic with one peer since first contact.
type Peer struct {
	Address    string            `json:"address"`
	Sent       uint64            `json:"sent"`
	Received   uint64            `json:"received"`
	Connects   uint64            `json:"connects"` // reconnects included
	Queued     int               `json:"queued_bytes"`
	AckLatency float64           `json:"ack_latency_seconds"` // recent latency of the slowest lane
	Dropped    map[string]uint64 `json:"dropped"`             // messages that became dead letters here, by reason
}

// Fraction returns the used part of the limit, or 0 without a limit.
func (m Memory) Fraction() float64 {
	if m.Limit == 0 {
		return 0
	}
	return float64(m.Used) / float64(m.Limit)
}

// High reports whether the memory is nearly used up.
func (m Memory) High() bool { return m.Fraction() > 0.9 }

// KeepsNothing reports whether a node has answered, and has no part in durable shards or the ring.
func (r *Report) KeepsNothing() bool {
	return r.Kinds != nil && (r.Store == nil || !r.Store.Ready) && !r.HostsRing()
}

// HostsShards reports whether the node has a store of entities that is in use.
func (r *Report) HostsShards() bool { return r.Store != nil && r.Store.Ready && !r.Store.Unused }

// HostsRing reports whether the node has a store of the ring.
func (r *Report) HostsRing() bool { return r.Ring != nil && r.Ring.ID != "" }
