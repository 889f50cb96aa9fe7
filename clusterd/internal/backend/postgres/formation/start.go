package formation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/seedjoin/discovery"
)

// Start completes cfg from the database, and starts a node that finds its cluster there. cfg must have the
// service that stores entities in db, with this lease duration. hosts says whether that service has handlers.
func Start(ctx context.Context, db *pgstore.DB, lease time.Duration, hosts bool, cfg clusterd.Config) (*clusterd.Node, error) {
	if cfg.Expect != 0 || cfg.MinMembers > 1 || len(cfg.MinByRole) > 0 || cfg.ReportIslands {
		return nil, errors.New("without Seeds or Discovery, any one node can form the cluster; leave Expect, MinMembers, MinByRole and ReportIslands zero")
	}
	if err := completeAddress(&cfg, func() (string, error) { return findHost(ctx, db) }); err != nil {
		return nil, fmt.Errorf("find this node's address: %w", err)
	}
	secret, err := completeCredentials(ctx, db, &cfg)
	if err != nil {
		return nil, fmt.Errorf("get the join secret: %w", err)
	}
	w := &watcher{db: db, lease: lease, secret: secret, mayForm: !cfg.NonVoting, takeover: ownership.Takeover{Hosts: hosts}}
	cfg.Services = append(slices.Clip(cfg.Services), w)
	cfg.Discovery, cfg.Expect = discovery.Config{Source: w, Every: time.Second, Backoff: time.Millisecond}, 1
	node, err := clusterd.Start(ctx, cfg)
	if err == nil {
		w.start()
	}
	return node, err
}
