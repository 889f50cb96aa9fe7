package admin

import (
	"net/http"

	"github.com/pando-go/pando/clusterd/pubsub"
)

// maxListed limits the topics or tables in a response, since a program may have one per user.
const maxListed = 1000

// Topics is the response to GET /topics: one node's eventually consistent view of all topics.
type Topics struct {
	Topics        int     `json:"topics"`
	Subscriptions int     `json:"subscriptions"`
	Largest       []Topic `json:"largest"` // by subscribers; at most 1000
}

// Topic counts the subscribers of one topic.
type Topic = pubsub.TopicStats

func (h *Handler) topics(r *http.Request) (any, error) {
	if err := h.requireToken(r); err != nil { // a name may contain a user's ID
		return nil, err
	}
	s, err := pubsub.StatsOf(h.node)
	if err != nil {
		return nil, refuse(http.StatusNotFound, "this program has no topics: pubsub.Host is not installed")
	}
	list, err := pubsub.Largest(h.node, maxListed)
	return Topics{s.Topics, s.Subscriptions, list}, err
}
