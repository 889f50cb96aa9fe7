// Package postgres is the backend of package entity that stores entities in PostgreSQL 15 or later.
// Nodes need no disk and no stable name, data may be larger than memory, and SQL can read the states.
//
// Most programs use it through [github.com/pando-go/pando/clusterd/app], which selects it when it has a
// database URL, here or in PANDO_POSTGRES:
//
//	service := app.Config{Name: "shop", Handlers: handlers, Postgres: "postgres://app@db.example/shop"}
//	err := service.Run(ctx)
//
// [Start] starts such a node without package app, and reads none of its environment variables. The database
// is the only configuration of nodes that can connect to each other. [New] is for a cluster with seeds or
// discovery:
//
//	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
//	...
//	cfg.Services = []clusterd.Service{entity.Host(postgres.New(pool), handlers...)}
//
// clusterd.Start creates or migrates the schema. It fails if it cannot use the database, or if a running
// cluster has not finalized protocol version 4 in it. A running node outlasts an outage, during which
// calls fail with [entity.ErrRetryable] or, if they were in flight, with [entity.ErrUnknownOutcome].
//
// Nodes cache entities, so other programs must not change the tables while a cluster runs. A cluster
// with this backend cannot host kinds of package durable.
//
// # Admission
//
// A node shares shards with a cluster only after it and a member have each read a fresh write of the other,
// which rules out copies and logical subscribers.
//
// A node without handlers only makes calls, and never serves shards. A node that joins running hosts, and
// shares none of their kinds and none that was stored when it started, stays unready and neither serves nor
// calls until it stops. [entity.Config.IgnoreMissingTypes] overrides that. Jobs do not count as kinds, and
// hosts that have only jobs accept any program.
//
// # Concurrency
//
// Any goroutine may call the functions and methods. Several nodes may share a backend.
package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// New returns a backend with the defaults of [Config]. The application may use the pool too, but must not
// hold all its connections for seconds. Close the pool after the node has stopped.
//
// A pool of any size works. The node uses its hooks and credentials, batches the changes of many entities
// into each transaction, and holds a connection for one round trip at a time. Lease renewals and commits
// have priority. Reads of histories and lists get at most half of the connections, and so do projections.
//
// Each transaction sets client_encoding to UTF8 and overrides synchronous_commit = off; the application's
// queries keep their settings. The node resets the pool when it reaches a standby or a new server, or when
// the server stops answering. pgx waits two minutes for a silent server, so for each slot of the pool that
// is stuck for 3 s, the node may open one temporary connection in its place.
func New(pool *pgxpool.Pool) entity.Backend { return Config{}.New(pool) }

// Config holds the settings of the backend. Schema and Shards must be the same on all nodes.
type Config struct {
	// Schema is the schema that holds the tables. It belongs to one cluster name, and consists of
	// lower-case letters, digits and '_'. Empty: "pando".
	Schema string
	// Shards is the number of parts into which the entities are divided among the nodes. It must be a
	// power of two, and cannot change later. Zero: the number in the schema, or 256 for a new one.
	Shards int
	// CacheBytes bounds the states and timers in this node's memory. Entities that have work or
	// uncommitted changes may exceed it. For the cache, entity.Config.CacheBytes takes precedence. This
	// value also limits undelivered sends; see docs/reference/limits.md. Zero: 256 MiB.
	CacheBytes int64
	// Writers is the number of transactions with which this node commits concurrently. Each carries the
	// changes of many entities. It is also the number of concurrent loads. More can lower the latency
	// if the database is far away. Zero: 2.
	Writers int

	lease time.Duration // tests shorten it
}

// New is like the function [New], with these settings.
func (c Config) New(pool *pgxpool.Pool) entity.Backend { return backend{c, pool} }

// SQL returns the statements that create or migrate the schema, for databases in which nodes may not do
// that. They can be run repeatedly, and while nodes of this or the previous release serve.
//
// New tables get the grants of the table cluster. A node that needs the statements fails to start, with an
// error that says so.
func (c Config) SQL() (string, error) {
	sql, err := pgstore.Config{Schema: c.Schema}.SQL()
	if err != nil {
		return "", fmt.Errorf("postgres: %w", err)
	}
	return sql, nil
}

const (
	defaultCacheBytes = 256 << 20
	defaultWriters    = 2
	maxWriters        = 256
	leaseDuration     = 10 * time.Second
)

type backend struct {
	cfg  Config
	pool *pgxpool.Pool
}

// InstallTyped implements [entity.Backend].
func (b backend) InstallTyped(n *clusterd.Node, app *typed.Application) error {
	if err := b.install(n, app); err != nil {
		return fmt.Errorf("postgres: %w", err)
	}
	return nil
}

func (b backend) install(n *clusterd.Node, app *typed.Application) error {
	c := b.cfg
	switch {
	case b.pool == nil:
		return errors.New("the pool is nil")
	case c.CacheBytes < 0 || c.Writers < 0 || c.Writers > maxWriters:
		return fmt.Errorf("CacheBytes must not be negative, and Writers must be between 0 and %d", maxWriters)
	}
	db, err := c.open(context.Background(), b.pool, n.System().Name(), n.System().Log())
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the database did not respond in time, or the pool has no free connection: %w", err)
	} else if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), postgres.OpenTimeout)
	defer cancel()
	return postgres.Install(ctx, n, db, app, postgres.Config{
		CacheBytes: cmp.Or(c.CacheBytes, defaultCacheBytes), Writers: cmp.Or(c.Writers, defaultWriters), Lease: cmp.Or(c.lease, leaseDuration),
	})
}

func (c Config) open(ctx context.Context, pool *pgxpool.Pool, cluster string, log *slog.Logger) (*pgstore.DB, error) {
	return postgres.Open(ctx, pool, pgstore.Config{Schema: c.Schema, Cluster: cluster, Shards: c.Shards}, cmp.Or(c.lease, leaseDuration), log)
}
