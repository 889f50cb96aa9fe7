// Cluster runs one node of a cluster of polls. docs/start/cluster.md explains it, and runs it as three processes.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

func main() {
	listen := flag.String("listen", "127.0.0.1:7001", "the `address` of this node")
	seeds := flag.String("seeds", "127.0.0.1:7001,127.0.0.1:7002", "the `addresses` of the seeds, in the same order on every node")
	web := flag.String("http", "127.0.0.1:8081", "the `address` of the HTTP server")
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelWarn) // printEvents replaces the node's own log of its members
	if err := run(context.Background(), *listen, strings.Split(*seeds, ","), *web); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, listen string, seeds []string, web string) error {
	listener, err := net.Listen("tcp", web)
	if err != nil {
		return err
	}
	defer listener.Close()
	if !listener.Addr().(*net.TCPAddr).IP.IsLoopback() {
		return fmt.Errorf("-http %s: the polls have no login, so use a loopback address", web)
	}

	node, err := clusterd.Start(ctx, clusterd.Config{
		Name:     "polls",
		Listen:   listen,
		Seeds:    seeds,
		Services: []clusterd.Service{sharding.Host(Polls)},
		Expose:   []string{"greeter"},
	})
	if err != nil {
		return err
	}
	defer node.Close()
	if err := spawnGreeter(ctx, node); err != nil {
		return err
	}
	go printEvents(ctx, node)

	server := &http.Server{Handler: routes(node), ReadHeaderTimeout: 10 * time.Second}
	node.OnLeave(clusterd.BeforeLeave, "http", server.Shutdown)
	go server.Serve(listener)
	return node.Run(ctx) // until Ctrl-C or SIGTERM
}

func printEvents(ctx context.Context, node *clusterd.Node) {
	for event := range node.Events(ctx) {
		switch e := event.(type) {
		case clusterd.Snapshot: // the node may have joined already
			for _, m := range e.Members {
				fmt.Println(m.Address, "is", m.Status)
			}
			if e.Leader != "" {
				fmt.Println("leader is", e.Leader)
			}
		case clusterd.MemberChanged:
			fmt.Println(e.Member.Address, "is", e.Member.Status)
		case clusterd.ReachabilityChanged:
			fmt.Println(e.Member.Address, "is reachable:", e.Member.Reachable)
		case clusterd.LeaderChanged:
			fmt.Println(e)
		}
	}
}
