package pubsub

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
)

// Stats counts the topics and subscriptions of the whole cluster, as one node knows them.
type Stats struct{ Topics, Subscriptions int }

// TopicStats counts the subscribers of one topic.
type TopicStats struct {
	Topic       string `json:"topic"`
	Subscribers int    `json:"subscribers"`
	Groups      int    `json:"groups"` // number of groups; see InGroup
}

// StatsOf returns the counts that n knows, or [ErrNotInstalled].
func StatsOf(n *clusterd.Node) (Stats, error) {
	h, err := mediatorOf(n)
	if err != nil {
		return Stats{}, err
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	return Stats{Topics: len(h.topics), Subscriptions: h.total}, nil
}

// Largest returns the topics with the most subscribers in descending order, limited to the given
// number. It scans all topics. The only possible error is [ErrNotInstalled].
func Largest(n *clusterd.Node, most int) ([]TopicStats, error) {
	h, err := mediatorOf(n)
	if err != nil {
		return nil, err
	}
	h.mu.RLock()
	all := make([]TopicStats, 0, len(h.topics))
	for name, t := range h.topics { // order: sorted below
		groups := len(t.groups)
		if t.groups[""] != nil {
			groups--
		}
		all = append(all, TopicStats{name, len(t.all), groups})
	}
	h.mu.RUnlock()
	slices.SortFunc(all, func(a, b TopicStats) int {
		return cmp.Or(cmp.Compare(b.Subscribers, a.Subscribers), cmp.Compare(a.Topic, b.Topic))
	})
	return slices.Clone(all[:min(len(all), max(most, 0))]), nil
}

func mediatorOf(n *clusterd.Node) (*mediator, error) {
	if all := tables.Of(n); all != nil {
		if h, ok := tables.LookupView[*mediator](all, table); ok {
			return h, nil
		}
	}
	return nil, ErrNotInstalled
}
