package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
)

type nodeConfig struct {
	listen, http, dir string
	seeds             []string
}

func handlers(bank Bank) []entity.Handler {
	return slices.Concat(walletHandlers(), orderHandlers(bank), reportHandlers())
}

// runNode runs one node and its HTTP server until Ctrl-C or the end of ctx.
func runNode(ctx context.Context, cfg nodeConfig) error {
	listener, err := net.Listen("tcp", cfg.http)
	if err != nil {
		return err
	}
	defer listener.Close()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "orders", Listen: cfg.listen, Seeds: cfg.seeds,
		Services: []clusterd.Service{
			entity.Host(embedded.Dir(cfg.dir), handlers(flakyBank{})...),
			client.Gateway(),
		},
	})
	if err != nil {
		return err
	}

	mux := routes(node)
	mux.HandleFunc("GET /ready", func(w http.ResponseWriter, _ *http.Request) {
		if err := node.Healthy(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	server := &http.Server{Handler: mux, ReadTimeout: time.Minute}
	defer server.Close()
	node.OnLeave(clusterd.HandedOver, "http", server.Shutdown) // finishes the requests in flight
	go server.Serve(listener)
	fmt.Printf("serving http://%s\n", listener.Addr())
	return node.Run(ctx)
}
