package protocluster

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"

	"github.com/pando-go/pando/clusterd/replicated"
)

// subscribers holds the subscribers of each topic, under the id of the topic's owner.
var subscribers = replicated.NewMap[*cluster.Subscribers]("protocluster.subscribers")

// topicKind replaces protoactor-go's default kind for topics, which forgets the subscribers when a
// topic moves.
func topicKind(s *service) *cluster.Kind {
	return cluster.NewKind(cluster.TopicActorKind, pa.PropsFromProducer(func() pa.Actor {
		return cluster.NewTopicActor(subscriberStore{s}, s.cluster.Logger())
	}))
}

// subscriberStore is a cluster.KeyValueStore on replicated data.
type subscriberStore struct{ service *service }

// Get returns the subscribers of a topic that is starting. It falls back to the local replica,
// because after an error the topic would start empty and overwrite the list.
func (s subscriberStore) Get(ctx context.Context, topic string) (*cluster.Subscribers, error) {
	ctx, cancel := s.withTimeout(ctx)
	defer cancel()
	s.service.topology.await(ctx) // the topic drops the subscribers on members that are not listed
	replica := subscribers.At(s.service.node)
	list, _, err := replica.GetAt(ctx, replicated.Quorum, ownerID(topic))
	if err != nil {
		list, _ = replica.Get(ownerID(topic))
	}
	return list, nil
}

// Set replaces the subscribers of a topic.
func (s subscriberStore) Set(ctx context.Context, topic string, list *cluster.Subscribers) error {
	if len(list.GetSubscribers()) == 0 {
		return s.Clear(ctx, topic)
	}
	ctx, cancel := s.withTimeout(ctx)
	defer cancel()
	return subscribers.At(s.service.node).SetAt(ctx, replicated.Quorum, ownerID(topic), list)
}

// Clear deletes the subscribers of a topic.
func (s subscriberStore) Clear(ctx context.Context, topic string) error {
	ctx, cancel := s.withTimeout(ctx)
	defer cancel()
	return subscribers.At(s.service.node).DeleteAt(ctx, replicated.Quorum, ownerID(topic))
}

func (s subscriberStore) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, s.service.node.Timing().LeaseFor)
}
