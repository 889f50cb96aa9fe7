package remote

import (
	"errors"
	"math"
	"net"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
)

// A node that its cluster removed comes back in the same process under a new
// UID. Everything that was agreed with other nodes ends then: associations,
// sequence numbers, watches. So the new incarnation gets a Remote of its own,
// the successor. What stays are the PIDs that the program holds, and the
// route that protoactor keeps in each: it leads to the newest Remote.

// succession is what a Remote shares with its successors.
type succession struct {
	current atomic.Pointer[Remote] // the newest
}

// resolve is the address resolver of the actor system, which has no way to
// take one back.
func (s *succession) resolve(pid *pa.PID) (pa.Process, bool) { return s.current.Load().resolve(pid) }

// errOpen is returned by Reopen before Close.
var errOpen = errors.New("remote: not closed yet")

// Reopen returns a new Remote with the system and Config of r, which must be closed. The system
// must already have been given a higher UID, so that peers see a new incarnation. Pass a nil ln if
// r was created by [Connect]. Before the new Remote starts, watchers of remote actors get
// Terminated, and pending remote asks fail with actor.ErrNodeRemoved. Call [Remote.Handle] again
// for each service. On an error ln is not closed.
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
	r.succession.current.Store(next)
	r.dropPeers() // only now: a watch that is set on hearing of an end must not be left with r
	next.startLoops()
	return next, nil
}

// dropPeers ends what local actors have with other nodes, as if each of those
// had been removed: so it is, seen from a node that was.
func (r *Remote) dropPeers() {
	for _, p := range r.allPeers() {
		p.mu.Lock()
		uid := p.uid
		p.mu.Unlock()
		p.remove(math.MaxUint64)
		r.sys.IncarnationRemoved(p.address, uid)
	}
}
