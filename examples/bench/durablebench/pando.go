//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// pando calls from a member that hosts nothing, so each request takes one hop, as with the peers.
type pando struct {
	*system
	isRing          bool
	listen          []string // of three nodes, and of a fourth that may join
	node            *clusterd.Node
	written, unsure atomic.Uint64 // writes that were acknowledged, and those that failed
}

func startPando(ctx context.Context, s *system) (client, error) {
	p := &pando{system: s, isRing: s.spec.name == "ring", listen: s.takeAddresses(4)}
	s.control = s.takeAddresses(4)
	if err := p.startNodes(ctx, 1, 0, 1, 2); err != nil {
		return nil, err
	}
	return p, p.join(ctx)
}

// startNodes returns once each of the nodes serves its share of the data.
func (p *pando) startNodes(ctx context.Context, share float64, nodes ...int) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	for _, i := range nodes {
		err := p.launch(cmp.Or(p.spec.exe, self),
			nodeCommand, p.spec.text, p.dataDir(i), p.listen[i], p.control[i], strings.Join(p.listen[:3], ","))
		if err != nil {
			return err
		}
	}
	return p.await(ctx, func() error {
		for _, i := range nodes {
			var has float64
			if text, err := p.get(ctx, i, "/share"); err != nil || json.Unmarshal(text, &has) != nil || has < share {
				return cmp.Or(err, fmt.Errorf("node %d serves %.2f of the data", i, has))
			}
		}
		return nil
	})
}

// join starts the member that the callers use.
func (p *pando) join(ctx context.Context) error {
	proxy := durable.Proxy(durableConfig(p.spec, nil), recordKind)
	if p.spec.name == "typed" {
		proxy = durable.Proxy(durableConfig(p.spec, nil))
	}
	if p.isRing {
		proxy = sharding.Proxy()
	}
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "bench", Listen: p.takeAddresses(1)[0], Seeds: p.listen[:3], NonVoting: true,
		Services: []clusterd.Service{proxy}, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return err
	}
	p.node = node
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err = node.Ready(ctx); err != nil {
		p.close()
	}
	return err
}

func (p *pando) ask(ctx context.Context, caller int, id string, state []byte) (blob, error) {
	if p.isRing {
		front := actor.EntityRef[blob](p.node.System(), "front", idOf(caller))
		return actor.Ask[blob](ctx, front.With(wrapperspb.Bytes(slices.Concat([]byte(id+" "), state))))
	}
	if p.spec.name == "typed" {
		if state == nil {
			return typedRead.Call(ctx, p.node, id, entity.None{})
		}
		return typedWrite.Call(ctx, p.node, id, wrapperspb.Bytes(state))
	}
	return durable.Ask[blob](ctx, durable.Ref(p.node, recordKind, id).With(wrapperspb.Bytes(state)))
}

func (p *pando) write(ctx context.Context, caller int, id string, state []byte) error {
	if _, err := p.ask(ctx, caller, id, state); err != nil {
		p.unsure.Add(1)
		return err
	}
	p.written.Add(1)
	return nil
}

func (p *pando) read(ctx context.Context, caller int, id string) ([]byte, error) {
	answer, err := p.ask(ctx, caller, id, nil)
	return answer.GetValue(), err
}

func (p *pando) close() { _ = p.node.Close() }
