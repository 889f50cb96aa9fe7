package protocluster

import (
	"context"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	// serviceName is the name of the attached service, and the key of a member's announcement.
	serviceName = "protocluster"

	leasePollInterval = 10 * time.Millisecond
)

// fence decides whether the grains of a node may start handlers. A member's node never rejoins, so
// a lease that returns still covers the same grains.
type fence struct {
	node   *clusterd.Node
	closed chan struct{} // closed when the node stops
	poller chan struct{} // a semaphore that lets one waiting grain poll for all
}

var _ clusterd.Attached = (*fence)(nil)

func newFence(n *clusterd.Node) *fence {
	return &fence{node: n, closed: make(chan struct{}), poller: make(chan struct{}, 1)}
}

// pass blocks until a handler may start. It returns false if none may ever start again. It polls,
// because Fenced does not report a lease that expires and returns between two steps of the node.
func (f *fence) pass() bool {
	if f.isOpen() {
		return true
	}
	f.poller <- struct{}{}
	defer func() { <-f.poller }()
	for !f.isOpen() {
		select {
		case <-f.closed:
			return false
		case <-time.After(leasePollInterval):
		}
	}
	return true
}

func (f *fence) isOpen() bool { return !f.node.ServiceHandle().MayBeReplaced() }

// Leaving has nothing to wait for, because sharding hands off the grains.
func (f *fence) Leaving() { f.node.ServiceHandle().Drained(serviceName) }

// Stop ends the wait for a lease, which can no longer return.
func (f *fence) Stop(context.Context) { close(f.closed) }

func (*fence) ViewActive(clusterd.ViewActive)        {}
func (*fence) Receive(member.Node, []byte)           {}
func (*fence) SendFailed(member.Node, []byte, error) {}
func (*fence) Fenced(bool)                           {}
func (*fence) Tick(time.Time) time.Time              { return time.Time{} }
func (*fence) Removed(context.Context) error         { return nil }
