package pubsub

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/topicname"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
)

var _ topics.Mediator = (*mediator)(nil)

// Open implements topics.Mediator.
func (h *mediator) Open(s topics.Subscription) (topics.Outlet, error) {
	if err := topicname.Check(s.Topic, s.Group); err != nil {
		return nil, err
	}
	o := &outlet{topic: s.Topic, group: s.Group, to: s.To, drain: s.Drain, endsIfMissed: true}
	o.binding.Store(&binding{})
	var former *pa.PID
	if s.FormerNode != "" {
		former = pa.NewPID(s.FormerNode, outletPrefix+s.FormerName)
	}
	h.subscribeMu.Lock()
	defer h.subscribeMu.Unlock()
	if err := h.open(o, s.Name, former, s.Resumed); err != nil {
		return nil, err
	}
	return o, nil
}

// Key implements topics.Outlet.
func (o *outlet) Key() string { return o.key() }

// Confirm implements topics.Outlet.
func (o *outlet) Confirm() { o.mediator.confirm(o.key(), 0) }

// TakeOver implements topics.Outlet.
func (o *outlet) TakeOver() (done, failed bool) {
	select {
	case <-o.ready:
		return true, o.missed.Load()
	default:
		return false, false
	}
}
