package router

import (
	"maps"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/seedjoin/member"
)

// link records whether messages for entities have gone to a member since they were last confirmed. A barrier
// therefore involves only the members that it must.
type link struct {
	to        member.Node
	own       confirmation // messages of this node
	forwarded confirmation // messages of other nodes
}

// noteSent is called once a message is in the send queue. l may be nil.
func (l *link) noteSent(t target) {
	if l == nil {
		return
	}
	c := &l.own
	if t.hops > 0 {
		c = &l.forwarded
	}
	if !c.due.Load() { // a load costs less than a store
		c.due.Store(true)
	}
}

// confirmation lets concurrent waits share their round trips.
type confirmation struct {
	due atomic.Bool // a message was sent since the last one began

	mu   sync.Mutex
	done chan struct{} // of the last one; nil if there was none
}

// start calls confirm in the background if that is due. It returns a channel that is closed once the messages
// sent so far are confirmed, or nil if there never were any.
func (c *confirmation) start(confirm func()) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.due.Swap(false) {
		done := make(chan struct{})
		c.done = done
		go func() {
			defer close(done)
			confirm()
		}()
	}
	return c.done
}

// links has a link for each member that a route has led to.
type links struct {
	mu     sync.Mutex
	byNode map[member.Node]*link
}

// to returns the link to a node, made if needed.
func (ls *links) to(n member.Node) *link {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if ls.byNode[n] == nil {
		ls.byNode[n] = &link{to: n}
	}
	return ls.byNode[n]
}

// prune forgets the nodes that are not members.
func (ls *links) prune(v *View) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	maps.DeleteFunc(ls.byNode, func(n member.Node, _ *link) bool { return v.Find(n) == nil })
}

// start calls f for each link, and returns the channels that are not nil.
func (ls *links) start(f func(*link) <-chan struct{}) (pending []<-chan struct{}) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for _, l := range ls.byNode { // order: all are awaited
		if done := f(l); done != nil {
			pending = append(pending, done)
		}
	}
	return pending
}
