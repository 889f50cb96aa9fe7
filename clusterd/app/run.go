package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/node/sandbox"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// Run runs a node until SIGTERM, Ctrl-C, the end of ctx or a shutdown of the cluster, and returns nil after
// a graceful stop; see [clusterd.Node.Run]. The node has the admin service, pub/sub and a gateway
// for clients, and notifies systemd. Probes are answered while its data loads. A signal during the start
// also stops it gracefully, and a second one makes Run return [clusterd.ErrInterrupted].
//
// A stopping node serves HTTP until other nodes have taken over its entities, and then gives the requests in
// flight up to half of Cluster.LeaveTimeout, or as much as the hand-off has left. The last node, and each node in a
// shutdown of the cluster, finishes its requests first. A GET request that accepts text/event-stream gets only a
// second before its context is canceled, because an EventSource reconnects.
//
// Outside development, upgrades of Pando's protocol wait for pandoctl finalize, which ends the chance to roll back.
//
// To test a Config on several nodes in virtual time, pass it to clustertest.RunApp.
func (c Config) Run(ctx context.Context) error {
	var err error
	if box := sandbox.FromContext(ctx); box != nil {
		err = c.runInSandbox(ctx, box)
	} else {
		err = c.run(ctx, parseEnvironment(os.Environ()))
	}
	if err != nil {
		return fmt.Errorf("app: %w", err)
	}
	return nil
}

func (c Config) run(ctx context.Context, env environment) error {
	c, err := c.forNode(env)
	if err != nil {
		return err
	}
	c.provideLogLevel(ctx)
	c.warnOfGuessableCredentials()
	ctx, secondSignal, release := clusterd.UntilSignal(ctx)
	defer release()
	log, timeout := c.log(), c.Cluster.LeaveTimeout // a signal may arrive while the start changes c
	announceStop := sync.OnceFunc(func() {
		log.Info("stopping gracefully; a second signal stops the node immediately", "timeout", timeout)
	})
	defer context.AfterFunc(ctx, announceStop)()
	// A port that is taken must fail the start before the node joins.
	adminServer, err := admin.Listen(c.AdminAddress, c.Admin)
	if err != nil {
		return settingError(envAdmin+" or "+envProbes, err)
	}
	defer adminServer.Close()
	c.AdminAddress = adminServer.Address()
	web, err := c.listenHTTP(func() (net.Listener, error) { return net.Listen("tcp", c.HTTPAddress) })
	if err != nil {
		return settingError(envHTTP, err)
	}
	defer web.close()

	stopsOnConflict := c.mode() == developmentMode && !c.Entities.IgnoreMissingTypes // the start changes the mode
	hook := newStartup(c.OnStart)
	seeds, _ := candidateSeeds(&c.Cluster)
	name := &seedName{machine: c.machine(), seeds: seeds}
	c.Cluster.Services = append(slices.Clip(c.Cluster.Services), name)
	c.addServices(hook)
	node, err := c.startUnlessInterrupted(ctx, secondSignal)
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	defer node.Close()
	// The probes must not report readiness before the HTTP server has its handler.
	if err := c.serveHTTP(node, web); err != nil {
		return err
	}
	if err := errors.Join(adminServer.Attach(node, c.Admin), admin.NotifySystemd(ctx, node)); err != nil {
		return err
	}
	node.OnLeave(clusterd.BeforeLeave, "announce", func(context.Context) error { // for a stop through pandoctl
		announceStop()
		return nil
	})
	node.System().Log().Info("serving", "http", c.HTTPAddress, "admin", c.AdminAddress, "version", c.Cluster.Version)
	c.callOnStart(ctx, node, web, hook)
	go name.watch(ctx, node)
	if stopsOnConflict {
		return errors.Join(c.runUntilConflict(ctx, node), hook.err(), web.err())
	}
	return errors.Join(node.Run(ctx), hook.err(), web.err(), name.err())
}

// serveHTTP starts the HTTP server. If there is an OnStart, callOnStart gives it its handler.
func (c *Config) serveHTTP(node *clusterd.Node, web *httpServer) error {
	if c.OnStart == nil {
		if err := web.route(node, c.HTTP); err != nil {
			return err
		}
	}
	web.serve(node, c)
	return nil
}

func (c *Config) callOnStart(ctx context.Context, node *clusterd.Node, web *httpServer, hook *startup) {
	if c.OnStart != nil {
		hook.begin(ctx, func() error { return web.route(node, c.HTTP) })
	}
}

// addServices appends the services of this package that the program has not listed itself.
func (c *Config) addServices(hook *startup) {
	services := []clusterd.Service{pubsub.Host(), client.Gateway()}
	if c.mode() == actorsMode { // a node that hosts no kind still reaches those of others
		services = append(services, sharding.Proxy())
	}
	if c.OnStart != nil {
		services = append(services, hook)
	}
	for _, service := range services {
		if !slices.Contains(c.Cluster.Services, service) {
			c.Cluster.Services = append(slices.Clip(c.Cluster.Services), service)
		}
	}
}

// startUnlessInterrupted abandons the start when interrupt is closed, because opening a store cannot be canceled.
func (c *Config) startUnlessInterrupted(ctx context.Context, interrupt <-chan struct{}) (*clusterd.Node, error) {
	var node *clusterd.Node
	started := make(chan error)
	go func() {
		var err error
		node, err = c.startNode(ctx)
		select {
		case started <- err:
		case <-interrupt:
			if err == nil {
				_ = node.Close() // Run reports the interruption
			}
		}
	}()
	select {
	case err := <-started:
		return node, err
	case <-interrupt:
		return nil, clusterd.ErrInterrupted
	}
}

func (c *Config) startNode(ctx context.Context) (_ *clusterd.Node, err error) {
	cluster := &c.Cluster
	if cluster.Version == "" {
		if cluster.Version, err = buildVersion(); err != nil {
			return nil, fmt.Errorf("hash the executable, because Cluster.Version is empty: %w", err)
		}
	}
	if c.hasContactPoints() || c.mode() == developmentMode && cluster.Advertise != "" {
		if err := c.machine().completeAddress(ctx, cluster); err != nil {
			return nil, err
		}
	}
	switch c.mode() {
	case postgresMode:
		return c.startPostgres(ctx)
	case embeddedMode:
		return c.startEmbedded(ctx)
	case actorsMode:
		return c.startActors(ctx)
	}
	return c.startDevelopment(ctx)
}

func (c Config) startActors(ctx context.Context) (*clusterd.Node, error) {
	c.log().Info("running without a store, because the program has no handlers and no directory")
	c.Cluster.DeriveTLS = c.derivesTLS()
	return clusterd.Start(ctx, c.Cluster)
}

func (c Config) startPostgres(ctx context.Context) (*clusterd.Node, error) {
	c.Cluster.DeriveTLS = c.derivesTLS()
	node, err := postgres.NodeConfig{Cluster: c.Cluster, Entities: c.Entities, Backend: c.Database}.Start(ctx, c.Postgres, c.Handlers...)
	if err != nil {
		return nil, databaseError(err)
	}
	return node, nil
}

func databaseError(err error) error {
	if name, ok := errors.AsType[*pgstore.NameError](err); ok {
		return fmt.Errorf("set %s=%s if the database holds this service's data: %w", envName, name.Stored, err)
	}
	return fmt.Errorf("using %s: %w", envPostgres, err)
}

func (c Config) startEmbedded(ctx context.Context) (*clusterd.Node, error) {
	data, err := datadir.OpenWithLogger(c.Dir, c.log())
	if err != nil {
		return nil, fmt.Errorf("open the directory (Dir or %s): %w", envDir, err)
	}
	stored, err := layout.ShardCount(data) // the backend reports a damaged store, with a remedy
	c.log().Info("opened the store", "dir", c.absoluteDir(), "new", stored == 0 && err == nil)
	c.Embedded.Store, c.Embedded.Shards = data, cmp.Or(c.Embedded.Shards, stored)
	c.addEmbeddedHost()
	c.Cluster.DeriveTLS = c.derivesTLS()
	node, err := clusterd.Start(ctx, c.Cluster)
	if err != nil {
		return nil, errors.Join(err, data.Close())
	}
	return node, nil
}

func (c *Config) addEmbeddedHost() {
	host := c.Entities.Host(embedded.New(c.Embedded), c.Handlers...)
	c.Cluster.Services = slices.Concat([]clusterd.Service{host}, c.Cluster.Services)
}
