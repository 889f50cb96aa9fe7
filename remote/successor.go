package remote

import (
	"errors"
	"math"
	"net"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/endpoint"
)

// A node that was removed from its cluster rejoins in the same process, under a new UID. That ends all
// state that it shared with other nodes: connections, sequence numbers and watches. The new incarnation
// therefore gets a new Remote, the successor. The PIDs that the program holds stay valid, because the route
// that protoactor caches in each leads to the newest Remote.

// succession is what a Remote shares with its successors.
type succession struct {
	current atomic.Pointer[Remote] // the newest
}

// resolve is the actor system's address resolver. It forwards to the newest Remote, because a resolver
// cannot be unregistered.
func (s *succession) resolve(pid *pa.PID) (pa.Process, bool) { return s.current.Load().resolve(pid) }

// errOpen is returned by Reopen before Close.
var errOpen = errors.New("remote: not closed yet")

// Reopen returns a new Remote with the system and Config of r, which must be closed. The system
// must already have been given a higher UID, so that peers see a new incarnation. Pass a nil ln if
// r was created by [Connect]. Before the new Remote starts, watchers of remote actors get
// Terminated with actor.ErrRejoined, and pending remote asks fail with actor.ErrNodeRemoved. Call
// [Remote.Handle] again for each service. On an error ln is not closed.
func (r *Remote) Reopen(ln net.Listener) (*Remote, error) {
	select {
	case <-r.done:
	default:
		return nil, errOpen
	}
	self := Node{Address: r.sys.Address(), UID: r.sys.UID()}
	if self.UID <= r.self.UID {
		return nil, &IncarnationError{Address: self.Address, Want: r.self.UID + 1, Got: self.UID}
	}
	next := newRemote(r.sys, self, ln, r.cfg, r.credentials, r.exposure)
	next.succession = r.succession
	for _, p := range r.allPeers() { // it may have to rejoin while DNS is down
		p.mu.Lock()
		if p.endpoint.LastSeen().IP != "" {
			next.tombstones[p.address] = tombstone{endpoint: p.endpoint.Reset(), since: time.Now()}
		}
		p.mu.Unlock()
	}
	r.succession.current.Store(next)
	r.dropPeers() // after the switch, so that a watch made in response to a Terminated goes to next
	next.startLoops()
	return next, nil
}

// dropPeers ends all watches and asks between local actors and other nodes. To a removed node, it is as if
// all other nodes had been removed.
func (r *Remote) dropPeers() {
	for _, p := range r.allPeers() {
		n := p.current()
		p.remove(endpoint.Node{Address: n.Address, UID: math.MaxUint64})
		r.sys.IncarnationRemoved(p.address, n.UID)
	}
}
