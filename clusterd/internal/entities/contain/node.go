package contain

import (
	"context"
	"log/slog"
	"maps"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Config configures a [Node].
type Config struct {
	// MaxCrashes is the limit of package suspects. Unless it is positive, all work is admitted immediately.
	MaxCrashes int
	Processes  Processes
	Log        *slog.Logger
	// Now reads the wall clock, in Unix nanoseconds.
	Now func() int64
	// Stopping reports whether the node has begun a graceful stop.
	Stopping func() bool
}

// Processes identifies this process and probes others. [Process] implements it.
type Processes interface {
	Self() *durablepb.Process
	IsAlive(context.Context, *durablepb.Process) bool
}

// Node holds what the shards of one process share.
type Node struct {
	cfg       Config
	seats     *seats
	abandoned abandonedCalls
}

// NewNode returns a node on which nothing runs yet.
func NewNode(cfg Config) *Node {
	return &Node{cfg: cfg, seats: newSeats()}
}

// Abandoned returns the number of abandoned calls that are still running, by the name of their handler.
func (n *Node) Abandoned() map[string]int {
	n.abandoned.mu.Lock()
	defer n.abandoned.mu.Unlock()
	return maps.Clone(n.abandoned.byHandler)
}
