package adminapi

// Shards is the response to GET /shards: the placement of entities as one node knows it.
type Shards struct {
	Kinds  []Placement `json:"kinds"`
	Shards []Shard     `json:"shards,omitempty"` // shards of durable entities, shared by all durable kinds
}

// Placement describes which nodes own the slots of a kind.
type Placement struct {
	Kind  string         `json:"kind"`
	Slots map[string]int `json:"slots"` // number of slots per node address
	// Ranges lists the slots. It is set only if the request named the kind.
	Ranges []Range `json:"ranges,omitempty"`
}

// Range is a sequence of consecutive slots on one node.
type Range struct {
	First   uint16 `json:"first"`
	Last    uint16 `json:"last"` // inclusive
	Address string `json:"address"`
	Epoch   uint64 `json:"epoch"` // a higher one is newer
}

// Shard is a group of slots whose durable entities are replicated together.
type Shard struct {
	Shard    int      `json:"shard"`
	First    uint16   `json:"first"`
	Last     uint16   `json:"last"`
	Primary  string   `json:"primary"`             // "" if no primary is known
	Replicas []string `json:"replicas"`            // the other nodes that have its data
	Missing  int      `json:"missing"`             // replicas that it is short of the replication factor
	MovingTo string   `json:"moving_to,omitempty"` // the target of the primary's hand-off
	Epoch    uint64   `json:"epoch"`
}
