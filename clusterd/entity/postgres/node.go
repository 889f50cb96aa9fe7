package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/formation"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
)

// Start starts a node that stores its entities in the database at url, and needs no other configuration.
// All processes that call it with the same database form one cluster, and must be able to connect to each
// other in both directions. They find each other through the database, and use mutual TLS that is based on a
// secret there. If most or all of them are lost, the remaining or new ones take over after about 15 seconds.
//
// Like [clusterd.Start], it returns before the node has joined, and ctx applies only to this call. Calls of
// entities wait for the cluster. The connections to the database close when the node has stopped.
//
// Only package app reads PANDO_SECRET and PANDO_SECRET_FILE. Start logs a warning if one of them is set, unless
// [NodeConfig] has join secrets.
//
// The database guarantees one instance only of typed entities. In-memory entities and singletons of
// package sharding can run twice while most nodes are cut off from both the database and the other nodes.
func Start(ctx context.Context, url string, handlers ...entity.Handler) (*clusterd.Node, error) {
	return NodeConfig{}.Start(ctx, url, handlers...)
}

// NodeConfig holds the settings of [Start]. All are optional.
type NodeConfig struct {
	// Cluster configures the node and its other services. Its defaults differ from those of clusterd.Start:
	//
	//   - Name is "pando".
	//   - Listen is a free port on the interface that leads to the database, or on the first one if a local
	//     proxy hides that. If Listen has only a port, the node advertises the same interface. With Advertise,
	//     Listen is its port on all interfaces, or that address if both it and the database are on loopback.
	//   - A node with neither certificates nor join secrets uses the secret in the database. Unless Plaintext
	//     is set, it also derives certificates from it.
	//
	// Expect, MinMembers, MinByRole and ReportIslands must be zero. However, a node with Seeds, Discovery or
	// FoundAlone uses the database only to store entities, and then only the default of Name applies.
	Cluster clusterd.Config
	// Entities holds the limits of handlers and queues.
	Entities entity.Config
	// Backend holds the name of the schema and the size of the cache.
	Backend Config
	// Pool replaces the URL, which must then be empty. Use it to share connections with a [Sink], or for
	// credentials that change. Close it after the node has stopped.
	Pool *pgxpool.Pool
}

const defaultClusterName = "pando"

// Start is like the function [Start], with these settings.
func (c NodeConfig) Start(ctx context.Context, url string, handlers ...entity.Handler) (*clusterd.Node, error) {
	switch {
	case c.Pool != nil && url != "":
		return nil, errors.New("postgres: got both a database URL and a pool; want one of them")
	case c.Pool != nil:
		return c.start(ctx, c.Pool, handlers)
	}
	pool, err := pgstore.NewPool(ctx, url)
	if err != nil {
		return nil, fmt.Errorf("postgres: %w", err)
	}
	node, err := c.start(ctx, pool, handlers)
	go func() { // closing can take long if the server is silent
		if node != nil {
			<-node.Done()
		}
		pool.Close()
	}()
	return node, err
}

func (c NodeConfig) start(ctx context.Context, pool *pgxpool.Pool, handlers []entity.Handler) (*clusterd.Node, error) {
	cfg := c.Cluster
	warnOfIgnoredSecret(cfg)
	cfg.Name = cmp.Or(cfg.Name, defaultClusterName)
	cfg.Services = slices.Concat([]clusterd.Service{c.Entities.Host(c.Backend.New(pool), handlers...)}, cfg.Services)
	if len(cfg.Seeds) > 0 || cfg.Discovery.Source != nil || cfg.FoundAlone {
		return clusterd.Start(ctx, cfg)
	}
	db, err := c.Backend.open(ctx, pool, cfg.Name, cmp.Or(cfg.Logger, slog.Default()))
	if err != nil {
		return nil, fmt.Errorf("postgres: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, postgres.OpenTimeout)
	defer cancel()
	node, err := formation.Start(ctx, db, cmp.Or(c.Backend.lease, leaseDuration), len(handlers) > 0, cfg)
	if err != nil {
		return nil, fmt.Errorf("postgres: %w", err)
	}
	return node, nil
}

// warnOfIgnoredSecret tells an operator that setting a variable has not replaced the secret in the database.
func warnOfIgnoredSecret(cfg clusterd.Config) {
	if len(cfg.JoinSecrets) > 0 || cfg.JoinSecretFile != "" {
		return
	}
	for _, name := range []string{"PANDO_SECRET", "PANDO_SECRET_FILE"} {
		if os.Getenv(name) != "" {
			cmp.Or(cfg.Logger, slog.Default()).Warn("postgres.Start ignores the join secret in the environment", "variable", name,
				"remedy", "start the node with package app, or set JoinSecrets or JoinSecretFile in NodeConfig.Cluster")
		}
	}
}
