package clusterd

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/seedjoin/member"
)

// fence tracks whether this node may act for its cluster. It follows the lease of rule L3, which a
// quorum's heartbeats keep extending. A node that is cut off or paused is fenced by its own clock
// before the others can take over its work.
type fence struct {
	clock *clock
	until atomic.Int64 // the lease's expiry, as a value of clock.elapsed; 0 = fenced
	final atomic.Bool  // no other node will take over this node's work

	suspension atomic.Pointer[error] // why a service has paused the node; nil = none has
}

// mayAct reports whether the node may act now. Any goroutine.
func (f *fence) mayAct() bool { return f.HasQuorum() && f.suspension.Load() == nil }

// HasQuorum implements core.Fence.
func (f *fence) HasQuorum() bool { return int64(f.clock.elapsed()) < f.until.Load() }

// Suspend implements core.Fence. The services learn of it in the loop's next turn.
func (f *fence) Suspend(reason error) {
	if reason == nil {
		f.suspension.Store(nil)
		return
	}
	f.suspension.Store(&reason)
}

// set follows the lease.
func (f *fence) set(l engine.Lease) {
	if l == (engine.Lease{}) {
		f.until.Store(0)
		return
	}
	f.until.Store(int64(l.Until.Sub(f.clock.start)))
}

// noteClusterEnd runs before set. In a cluster shutdown, and when the last member leaves, a node gives
// up its lease while entities still run. Other members have drained and hold no lease when they leave.
func (f *fence) noteClusterEnd(events []engine.Event) {
	for _, e := range events {
		view, _ := e.(engine.ViewActive)
		removed, _ := e.(engine.SelfRemoved)
		if (view.Shutdown || removed.Cause == member.CauseLeft.String()) && f.mayAct() {
			f.final.Store(true)
		}
	}
}

// MayAct reports whether this node holds its lease, and may therefore run work that must be unique
// in the cluster. A service calls it immediately before it handles each message or timer. The call
// costs one clock reading.
//
// A running handler cannot be stopped when the lease expires. Its external effects must therefore
// carry a fencing token, or be harmless if they arrive late.
func (n *Node) MayAct() bool { return n.fence.mayAct() }

// checkFence notifies the services when the lease expires or is regained. Called by the loop.
func (n *Node) checkFence(now, clock time.Time) {
	quorum := n.core.Lease().Valid(clock)
	if valid := quorum && n.fence.suspension.Load() == nil; valid != n.leaseValid {
		switch {
		case !quorum && !n.draining:
			n.log.Warn("lost contact with a quorum; pausing entities",
				"remedy", "they resume once the quorum is back; check the network, and run pandoctl status")
			n.fenceLogged = true
		case valid && n.fenceLogged:
			n.log.Info("regained contact with a quorum; resuming entities")
			n.fenceLogged = false
		}
		n.notifyFence(now, valid)
	}
}

// revokeLease fences a node that was removed or is stopping. Called by the loop.
func (n *Node) revokeLease() {
	n.fence.set(engine.Lease{})
	if n.leaseValid {
		n.notifyFence(time.Now(), false)
	}
}

func (n *Node) notifyFence(now time.Time, valid bool) {
	n.leaseValid = valid
	for _, a := range n.attached {
		a.service.Fenced(!valid)
		a.tickAt = now
	}
}
