package durabletest

import (
	"context"
	"path"
	"slices"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// network stands before all entities. An actor cannot be killed: it finishes its handler and
// runs Stopped. While the network is down, what it tells entities is lost as in a crash.
type network struct {
	sys  *actor.System
	down atomic.Bool
}

// newNetwork is called before any actor runs: protoactor has no lock for its resolvers.
func newNetwork(sys *actor.System) *network {
	n, reg := &network{sys: sys}, sys.Proto().ProcessRegistry
	reg.RemoteHandlers = slices.Insert(reg.RemoteHandlers, 0, func(pid *pa.PID) (pa.Process, bool) {
		for _, resolve := range reg.RemoteHandlers[1:] {
			if p, ok := resolve(pid); ok {
				return link{p, n}, pid.Address == actor.EntityAddress
			}
		}
		return nil, false
	})
	return n
}

// crash stops the entities of [Kit.Host], ahead of what waits for them.
func (n *network) crash() {
	n.down.Store(true)
	defer n.down.Store(false)
	sys := n.sys.Proto()
	var waits []func() error
	for _, bucket := range sys.ProcessRegistry.LocalPIDs.LocalPIDs {
		for _, name := range bucket.Keys() {
			if path.Dir(name) == "$entity" { // as package actortest names them
				waits = append(waits, sys.Root.StopFuture(sys.NewLocalPID(name)).Wait)
			}
		}
	}
	for _, wait := range waits {
		_ = wait() // gives up after ten seconds: the test may hold a handler
	}
}

// link is the way to an entity.
type link struct {
	pa.Process
	net *network
}

// SendUserMessage passes a message on, unless the network is down.
func (l link) SendUserMessage(to *pa.PID, msg any) {
	if l.net.down.Load() {
		_, m, from := pa.UnwrapEnvelope(msg)
		l.net.sys.ServiceHandle().DeadLetter(to, from, m, actor.ErrStopped)
		return
	}
	l.Process.SendUserMessage(to, msg)
}

var _ actor.Sender = link{}

// SendWait implements actor.Sender, so that Ref.Send waits for room in a bounded queue, as on a node.
func (l link) SendWait(ctx context.Context, to *pa.PID, msg any) error {
	if s, ok := l.Process.(actor.Sender); ok && !l.net.down.Load() {
		return s.SendWait(ctx, to, msg)
	}
	l.SendUserMessage(to, msg)
	return nil
}
