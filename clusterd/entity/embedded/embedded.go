// Package embedded is the backend of package entity that needs no database server. The nodes
// replicate the entities among themselves with Raft, store them on disk, and cache those in use.
//
// In a cluster of three or more nodes, give each node its own directory:
//
//	cfg.Services = []clusterd.Service{entity.Host(embedded.Dir("data"), handlers...)}
//
// For development, [StartDev] starts a single node:
//
//	node, err := embedded.StartDev(ctx, "data", handlers...)
//
// # Concurrency
//
// Any goroutine may call the functions and methods. A backend serves one node at a time.
package embedded

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// New returns a backend with the given store and settings. It also hosts the given kinds of package
// durable in that store, and so takes the place of durable.Host.
//
// The node closes cfg.Store when it stops. If clusterd.Start fails, the caller must close it.
// With cfg.InMemory instead of a store, the node keeps its replicas in memory only, logs a warning, and reports the problem
// store_in_memory. In tests, pass a [store.Memory].
func New(cfg durable.Config, kinds ...durable.AnyKind) entity.Backend {
	return durable.Host(cfg, kinds...).(entity.Backend)
}

// Directory is a backend that manages its own store.
type Directory interface {
	entity.Backend
	// Snapshot starts a backup, and fails unless the node is running. The admin service needs it only
	// in admin.Config.Stores, if the node has further stores.
	Snapshot() (store.Snapshot, error)
}

// Dir returns a backend that stores this node's replicas in a directory, with the defaults of
// durable.Config. A new cluster therefore waits for three nodes.
//
// clusterd.Start opens or creates the directory with [datadir.Open]. It stays locked until the node
// stops or Start fails.
func Dir(path string) Directory { return &directory{path: path} }

type directory struct {
	path   string
	expect int                           // see durable.Config.Expect
	opened atomic.Pointer[datadir.Store] // the store of the latest node, which may have closed it
}

// InstallTyped implements [entity.Backend].
func (d *directory) InstallTyped(n *clusterd.Node, app *typed.Application) error {
	if d.path == "" {
		return errors.New("embedded: the directory's path is empty")
	}
	data, err := datadir.OpenWithLogger(d.path, n.System().Log())
	if err != nil {
		return fmt.Errorf("embedded: %w", err)
	}
	app.StartFailed = func() { _ = data.Close() } // Start reports the error that made it fail
	if err := New(durable.Config{Store: data, Expect: d.expect}).InstallTyped(n, app); err != nil {
		return errors.Join(err, data.Close())
	}
	d.opened.Store(&data)
	return nil
}

// Snapshot implements [Directory].
func (d *directory) Snapshot() (store.Snapshot, error) {
	data := d.opened.Load()
	if data == nil {
		return nil, fmt.Errorf("embedded: no node has opened %s", d.path)
	}
	return (*data).Snapshot()
}
