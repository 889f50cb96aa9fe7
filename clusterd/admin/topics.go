package admin

import (
	"net/http"

	"github.com/pando-go/pando/clusterd/pubsub"
)

// maxListed is how many topics or tables are named: they may be as many as a program has users.
const maxListed = 1000

// Topics is the answer to GET /topics: what one node, and soon each, knows of all.
type Topics struct {
	Topics        int     `json:"topics"`
	Subscriptions int     `json:"subscriptions"`
	Largest       []Topic `json:"largest"` // by subscribers; at most 1000
}

// Topic is one of them.
type Topic = pubsub.TopicStats

func (h *Handler) topics(*http.Request) (any, error) {
	s, err := pubsub.StatsOf(h.node)
	if err != nil {
		return nil, refuse(http.StatusNotFound, "this program has no topics: it has no pubsub.Host")
	}
	list, err := pubsub.Largest(h.node, maxListed)
	return Topics{s.Topics, s.Subscriptions, list}, err
}
