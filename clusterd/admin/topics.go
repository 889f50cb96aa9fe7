package admin

import (
	"net/http"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// maxListed limits the topics or tables in a response, since a program may have one per user.
const maxListed = 1000

func (h *Handler) topics(r *http.Request) (any, error) {
	if err := h.requireToken(r); err != nil { // a name may contain a user's ID
		return nil, err
	}
	s, err := pubsub.StatsOf(h.node)
	if err != nil {
		return nil, refuse(http.StatusNotFound, "this program has no topics: pubsub.Host is not installed")
	}
	list, err := pubsub.Largest(h.node, maxListed)
	return adminapi.Topics{Topics: s.Topics, Subscriptions: s.Subscriptions, Largest: list}, err
}
