package main

import (
	"context"
	"log/slog"
	"net"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
)

// node is an actor system that other processes reach.
type node struct {
	*actor.System
	r *remote.Remote
}

// startNode starts a system that listens on loopback and logs nothing.
func startNode(name string, cfg remote.Config) (*node, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	cfg.Logger = slog.New(slog.DiscardHandler)
	sys, err := actor.NewSystem(actor.Config{
		Name: name, Address: ln.Addr().String(), UID: uint64(time.Now().UnixNano()), Logger: cfg.Logger,
	})
	if err != nil {
		return nil, err
	}
	r, err := remote.Listen(sys, ln, cfg)
	if err != nil {
		return nil, err
	}
	return &node{sys, r}, nil
}

func (n *node) close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	n.r.Close(ctx) // what is left of the load is of no interest
	n.System.Close(ctx)
}
