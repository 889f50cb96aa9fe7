package gossip

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
	"github.com/pando-go/pando/seedjoin/member"
)

// child is a node that was handed a share and has not finished it.
type child[K comparable, P any] struct {
	pqueue.Place
	task         *task[K, P]
	node         member.Node
	ticket       uint64
	share        []member.Node // what it was handed
	unreached    []member.Node // the nodes of the share not known to be reached; never written to
	reported     bool          // it has sent a report, so it is reached itself
	late         bool          // it did not answer in time, or waits for others that did not
	tries        int           // how often the share was sent since its last report
	reports      int           // how many reports it has sent
	firstSentAt  time.Time
	waitingSince time.Time // the last send or report
	hops         int       // how many hops it may take from waitingSince on
	deadline     time.Time // by the round-trip estimate at the time when it was set
}

func (c *child[K, P]) sentShare() sentShare {
	return sentShare{ticket: c.ticket, sentAt: c.firstSentAt, leaf: len(c.share) == 0}
}

// maxTriesFor returns how often a share is sent to a child before it is given up. A child that has
// reported is alive and gets one more try, since reassigning its share causes duplicates. One with
// a small share, which is not confirmed on receipt, gets one less: it holds up others, and its
// first timeout covers the whole share.
func (t *Tree[K, P]) maxTriesFor(c *child[K, P]) int {
	switch {
	case c.reported:
		return maxTries + 1
	case len(c.share) > 0 && len(c.share) <= t.cfg.Confirm:
		return maxTries - 1
	}
	return maxTries
}

// addChild assigns a ticket to a child and makes its task wait for it.
func (t *Tree[K, P]) addChild(c *child[K, P]) *child[K, P] {
	t.lastTicket++
	c.ticket = t.lastTicket
	c.task.children = append(c.task.children, c)
	t.children[c.ticket] = c
	t.timers.Set(c)
	return c
}

func (t *Tree[K, P]) removeChild(c *child[K, P]) {
	c.task.children = slices.DeleteFunc(c.task.children, func(o *child[K, P]) bool { return o == c })
	delete(t.children, c.ticket)
	t.timers.Remove(c)
}

// setDeadline gives a child so many hops from a time on.
func (t *Tree[K, P]) setDeadline(c *child[K, P], since time.Time, hops int) {
	c.waitingSince, c.hops, c.deadline = since, hops, since.Add(time.Duration(hops)*t.rtt.timeout())
	t.timers.Set(c)
}

// Before orders children by deadline, then by ticket.
func (c *child[K, P]) Before(o *child[K, P]) bool {
	if d := c.deadline.Compare(o.deadline); d != 0 {
		return d < 0
	}
	return c.ticket < o.ticket
}
