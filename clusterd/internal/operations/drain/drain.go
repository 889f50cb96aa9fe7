// Package drain connects pandoctl drain, the admin service and the services that store replicas.
//
// A draining node keeps serving while its replicas move to other nodes. The operator's client repeats its
// request until they have moved, and then asks the node to leave. A drain is not stored, so it ends when the
// requests stop or the node restarts.
package drain

import "time"

// Lifetime is how long a drain continues after the last request. A browser may run the timers of a hidden
// page only once per minute.
const Lifetime = 90 * time.Second

// Service is a service whose replicas can move to other nodes. Its methods are safe for concurrent use, and
// do not block.
type Service interface {
	// DrainFor starts or extends a drain, which ends after d.
	DrainFor(d time.Duration)
	// DrainStatus returns a recent status.
	DrainStatus() Status
}

// Status describes the replicas of one service on one node.
type Status struct {
	Factor   int    // the replication factor
	Draining bool   // a drain is in progress
	Left     int    // the replicas that the node has, or may be about to receive
	Obstacle string // why they cannot move even if there are enough nodes, or ""
}

// Progress is the response to POST /drain.
type Progress struct {
	DryRun bool   `json:"dry_run"`
	Text   string `json:"text"`
	// Done means that there is nothing more to wait for before the node leaves.
	Done bool `json:"done"`
	// KeepDirectory means that some replicas cannot be copied, so the drain must fail. Text gives the reason.
	KeepDirectory bool `json:"keep_directory"`
	// NoStore means that the node takes no replicas, whether it is drained or not.
	NoStore bool `json:"no_store,omitempty"`
}
