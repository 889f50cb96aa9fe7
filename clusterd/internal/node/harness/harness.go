// Package harness has the hooks by which clustertest replaces a node's network, pauses it and kills
// it. It is internal, so users of clusterd cannot import it.
package harness

import (
	"context"
	"net"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Node holds the test hooks of one node. The zero value changes nothing.
type Node struct {
	// Listen and Dial replace TCP; nil = TCP.
	Listen func(address string) (net.Listener, error)
	Dial   func(ctx context.Context, address string) (net.Conn, error)
	// DialRemembered is that of remote.Config.
	DialRemembered func(ctx context.Context, address, ip string) (net.Conn, error)
	// Lookup replaces DNS if Dial is set; nil = no lookups.
	Lookup func(ctx context.Context, host string) error
	// Killed ends the node at once when it is closed; nil = never.
	Killed <-chan struct{}
	// Gate pauses the node's loop; nil = never.
	Gate *Gate
	// Dispatcher runs the node's actors; nil = the node's own pool. The caller closes it after the
	// node has ended.
	Dispatcher pa.Dispatcher
	// Small gives the node an actor system that starts at once: see actor.Config.
	Small bool
	// Protocol is the newest protocol version that the node speaks, to simulate a later release; 0 =
	// this build's. It must be at least member.MinProtocol.
	Protocol uint32
}

// Gate blocks work while it is closed, as SIGSTOP does to a process. The zero value is open. Its
// methods may be called from any goroutine.
type Gate struct {
	mu     sync.Mutex
	closed chan struct{} // nil while open; closed when it opens again
	held   []func()
}

// Close blocks new work. Running work continues.
func (g *Gate) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed == nil {
		g.closed = make(chan struct{})
	}
}

// Open releases the blocked work, in order.
func (g *Gate) Open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed == nil {
		return
	}
	for _, pass := range g.held {
		pass()
	}
	g.held = nil
	close(g.closed)
	g.closed = nil
}

// Wait blocks until the gate is open. A nil gate is always open.
func (g *Gate) Wait() {
	if g == nil {
		return
	}
	for {
		g.mu.Lock()
		closed := g.closed
		g.mu.Unlock()
		if closed == nil {
			return
		}
		<-closed
	}
}

// Pass calls pass now, or when the gate opens. pass must not call the gate's methods.
func (g *Gate) Pass(pass func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed == nil {
		pass()
		return
	}
	g.held = append(g.held, pass)
}
