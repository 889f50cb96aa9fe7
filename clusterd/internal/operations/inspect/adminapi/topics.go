package adminapi

import "github.com/pando-go/pando/clusterd/pubsub"

// Topics is the response to GET /topics: one node's eventually consistent view of all topics.
type Topics struct {
	Topics        int                 `json:"topics"`
	Subscriptions int                 `json:"subscriptions"`
	Largest       []pubsub.TopicStats `json:"largest"` // by subscribers; at most 1000
}
