package embedded

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
)

const (
	devStartTimeout = 30 * time.Second
	healthInterval  = 10 * time.Millisecond
)

// StartDev starts a single node for development, with entities stored in dir and with pub/sub. It
// returns when the node is healthy, and gives up when ctx ends or after 30 seconds. Stop the node with
// its Close method.
//
// The node listens on a free loopback port, finalizes upgrades automatically, and only logs stored
// types that the program no longer has. Its admin service does not report the lack of replicas. For
// an admin page, other settings, or a program that also runs in production, use package app.
//
// To grow into a cluster, pass dir to [Dir] on its first seed, and give the other nodes empty
// directories. Do not use StartDev with that directory afterwards.
func StartDev(ctx context.Context, dir string, handlers ...entity.Handler) (*clusterd.Node, error) {
	cluster, entities := clusterd.Config{Name: "dev"}.ForDevelopment(), entity.Config{IgnoreMissingTypes: true}
	cluster.Services = []clusterd.Service{pubsub.Host(), entities.Host(&directory{path: dir, expect: 1}, handlers...)}
	node, err := clusterd.Start(ctx, cluster)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, devStartTimeout)
	defer cancel()
	if err := waitHealthy(ctx, node); err != nil {
		return nil, errors.Join(fmt.Errorf("embedded: start a single node on %s: %w", dir, err), node.Close())
	}
	return node, nil
}

// waitHealthy polls, because Node.Ready does not wait for the shards to elect their primaries.
func waitHealthy(ctx context.Context, node *clusterd.Node) error {
	for {
		err := node.Healthy()
		if err == nil {
			return nil
		}
		select {
		case <-time.After(healthInterval):
		case <-node.Done():
			return node.Healthy()
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), err)
		}
	}
}
