package app

import (
	"cmp"
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/sandbox"
)

// sandboxShards is low because idle shards cost CPU time in virtual time.
const sandboxShards = 4

// runInSandbox is run for clustertest.RunApp, without signals, the admin service, DNS and files.
func (c Config) runInSandbox(ctx context.Context, box *sandbox.Sandbox) error {
	c, err := c.forSandbox(box)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	web, err := c.listenHTTP(box.ListenHTTP)
	if err != nil {
		return err
	}
	defer web.close()
	hook := newStartup(c.OnStart)
	c.addServices(hook)
	if c.mode() == embeddedMode {
		c.addEmbeddedHost()
	}
	node, err := clusterd.Start(ctx, c.Cluster)
	if err != nil {
		return err
	}
	defer node.Close()
	if err := c.serveHTTP(node, web); err != nil {
		return err
	}
	c.callOnStart(ctx, node, web, hook)
	box.Started(node)
	return errors.Join(node.Run(ctx), hook.err(), web.err())
}

// forSandbox replaces the settings that describe machines, and then completes and checks all settings.
func (c Config) forSandbox(box *sandbox.Sandbox) (Config, error) {
	cluster, unset := &c.Cluster, clusterd.Config{}
	cluster.Listen, cluster.Advertise = "", ""
	cluster.Seeds, cluster.Symmetric, cluster.Discovery, cluster.Expect, cluster.FoundAlone = nil, false, unset.Discovery, 0, false
	cluster.TLS, cluster.TLSFiles, cluster.JoinSecrets, cluster.JoinSecretFile, cluster.DeriveTLS = nil, unset.TLSFiles, nil, "", false
	cluster.Name = cmp.Or(cluster.Name, c.Name)
	c.Cluster = box.Configure(c.Cluster)
	c.HTTPAddress, c.AdminAddress, c.Admin.Token = "", "", "the-admin-service-does-not-run"

	disk := cmp.Or(c.Embedded.Store, box.Disk)
	if len(c.Handlers) > 0 || c.Postgres != "" {
		c.Dir, c.Postgres = "simulated", ""
	}
	c.Shards = cmp.Or(c.Shards, sandboxShards)
	c.Embedded.Store, c.Embedded.Existing, c.Embedded.Expect = nil, false, cmp.Or(c.Embedded.Expect, box.Nodes)
	c, err := c.forNode(nil)
	c.Embedded.Store = disk
	return c, err
}
