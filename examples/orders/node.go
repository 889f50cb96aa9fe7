package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
)

type nodeConfig struct {
	cluster                   clusterd.Config
	admin                     admin.Config
	httpAddress, adminAddress string
	dir, postgres             string // where the entities are stored: a directory or a URL
}

func handlers(bank Bank) []entity.Handler {
	return slices.Concat(walletHandlers(), orderHandlers(bank), customerHandlers(), reportHandlers())
}

// startNode needs seeds only for the embedded backend. Without them, nodes find each other through the database.
func startNode(ctx context.Context, cfg nodeConfig) (*clusterd.Node, error) {
	cluster, all := cfg.cluster, handlers(flakyBank{})
	cluster.Name = "orders"
	if cfg.postgres != "" {
		cluster.Services = []clusterd.Service{client.Gateway()}
		return postgres.NodeConfig{Cluster: cluster}.Start(ctx, cfg.postgres, all...)
	}
	cluster.Services = []clusterd.Service{entity.Host(embedded.Dir(cfg.dir), all...), client.Gateway()}
	return clusterd.Start(ctx, cluster)
}

// runNode runs one node and its HTTP server until Ctrl-C or the end of ctx.
func runNode(ctx context.Context, cfg nodeConfig) error {
	listener, err := net.Listen("tcp", cfg.httpAddress)
	if err != nil {
		return err
	}
	defer listener.Close()

	node, err := startNode(ctx, cfg)
	if err != nil {
		return err
	}
	if _, err := admin.Serve(node, cfg.adminAddress, cfg.admin); err != nil { // for pandoctl, probes and metrics
		return errors.Join(err, node.Close())
	}

	server := &http.Server{Handler: routes(node), ReadTimeout: time.Minute}
	defer server.Close()
	node.OnLeave(clusterd.HandedOver, "http", server.Shutdown) // finishes the requests in flight
	go server.Serve(listener)
	fmt.Printf("serving http://%s\n", listener.Addr())
	return node.Run(ctx)
}
