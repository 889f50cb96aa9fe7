// Package sandbox lets clustertest run a program of package app without importing it, so that tests of plain
// actors do not link the storage backends and the admin service. A context carries the sandbox to Config.Run.
package sandbox

import (
	"context"
	"net"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/store"
)

// Sandbox replaces the machine of one process.
type Sandbox struct {
	// Configure gives a node its simulated network, its seeds and the test's log.
	Configure func(clusterd.Config) clusterd.Config
	// Nodes is the number of nodes with which the cluster starts.
	Nodes int
	// Disk outlives the process.
	Disk store.Store
	// ListenHTTP returns the listener of the service's HTTP server.
	ListenHTTP func() (net.Listener, error)
	// Started receives the node, unless its start fails.
	Started func(*clusterd.Node)
}

type key struct{}

// NewContext returns a context that carries s.
func NewContext(ctx context.Context, s *Sandbox) context.Context {
	return context.WithValue(ctx, key{}, s)
}

// FromContext returns the sandbox of ctx, or nil.
func FromContext(ctx context.Context) *Sandbox {
	s, _ := ctx.Value(key{}).(*Sandbox)
	return s
}
