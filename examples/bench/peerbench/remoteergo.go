package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	ergoservices "ergo.services/ergo"
	"ergo.services/ergo/act"
	"ergo.services/ergo/gen"
	"ergo.services/ergo/net/edf"
	"ergo.services/ergo/net/registrar"
	"ergo.services/ergo/node"
)

// ergoNear has ergo's defaults with network. Only processes send in order and ask. It sends
// plain structs in ergo's own data format.
type ergoNear struct {
	node    gen.Node
	where   ergoAddress
	payload payload
}

// ergoAddress is what the near side must know.
type ergoAddress struct {
	Node       gen.Atom
	Port       uint16
	Sink, Echo ergoPID
}

// ergoPID is a gen.PID, whose own JSON cannot be read back.
type ergoPID struct {
	Node     gen.Atom
	ID       uint64
	Creation int64
}

type ergoLoads struct {
	act.Actor
	got func(digest)
}

func (b *ergoLoads) HandleMessage(_ gen.PID, message any) error {
	if f, ok := message.(func(gen.Process)); ok {
		f(b.Process)
	} else {
		b.got(digestOf(message))
	}
	return nil
}

func (b *ergoLoads) HandleCall(_ gen.PID, _ gen.Ref, request any) (any, error) { return request, nil }

// ergoUnlisted is a registrar that announces nothing. The default one listens on a fixed port of all
// interfaces.
type ergoUnlisted struct{ gen.Registrar }

func (r ergoUnlisted) Register(n gen.NodeRegistrar, _ gen.RegisterRoutes) (gen.StaticRoutes, error) {
	return r.Registrar.Register(n, gen.RegisterRoutes{})
}

func startErgoNode(name string) (gen.Node, uint16, error) {
	for _, m := range []any{plainLoad{}, orderLine{}, ergoOrder{}} {
		if err := edf.RegisterTypeOf(m); err != nil {
			return nil, 0, err
		}
	}
	port, err := freePort()
	if err != nil {
		return nil, 0, err
	}
	n, err := node.Start(gen.Atom(fmt.Sprintf("%s%d@localhost", name, port)), gen.NodeOptions{
		Network: gen.NetworkOptions{
			Cookie:    "peerbench",
			Registrar: ergoUnlisted{registrar.Create(registrar.Options{DisableServer: true})},
			Acceptors: []gen.AcceptorOptions{{Host: "127.0.0.1", Port: uint16(port)}},
		},
		Log: gen.LogOptions{
			Level:         gen.LogLevelDisabled,
			DefaultLogger: gen.DefaultLoggerOptions{Disable: true},
		},
	}, ergoservices.FrameworkVersion)
	return n, uint16(port), err
}

func serveErgo(s sideConfig) (far, error) {
	n, port, err := startErgoNode("far")
	if err != nil {
		return far{}, err
	}
	a := ergoAddress{Node: n.Name(), Port: port}
	factory := func() gen.ProcessBehavior { return &ergoLoads{got: s.got} }
	sink, err := n.Spawn(factory, gen.ProcessOptions{})
	if err != nil {
		return far{}, err
	}
	echo, err := n.Spawn(factory, gen.ProcessOptions{})
	if err != nil {
		return far{}, err
	}
	a.Sink, a.Echo = ergoPID(sink), ergoPID(echo)
	text, err := json.Marshal(a)
	return far{string(text)}, err
}

func dialErgo(_ context.Context, s sideConfig, address string) (near, error) {
	n, _, err := startErgoNode("near")
	if err != nil {
		return nil, err
	}
	e := ergoNear{node: n, payload: s.payload}
	if err := json.Unmarshal([]byte(address), &e.where); err != nil {
		return nil, err
	}
	route := gen.NetworkRoute{Route: gen.Route{Host: "127.0.0.1", Port: e.where.Port}, Cookie: "peerbench"}
	if _, err := n.Network().GetNodeWithRoute(e.where.Node, route); err != nil {
		return nil, err
	}
	return e, nil
}

func (e ergoNear) message(seq uint64) any {
	if e.payload == anOrder {
		return ergoOrder(newOrder(seq, e.node.PID()))
	}
	return e.payload.plainLoad(seq)
}

// in runs f within a process, and returns when it has ended.
func (e ergoNear) in(f func(gen.Process) error) error {
	pid, err := e.node.Spawn(func() gen.ProcessBehavior { return &ergoLoads{} }, gen.ProcessOptions{})
	if err != nil {
		return err
	}
	ended := make(chan error, 1)
	if err := e.node.Send(pid, func(p gen.Process) { ended <- f(p) }); err != nil {
		return err
	}
	return <-ended
}

func (e ergoNear) telling(_ context.Context, f func(remoteTell) error) error {
	return e.in(func(p gen.Process) error {
		return f(func(m any) error {
			if m == nil {
				return nil
			}
			return p.SendPID(gen.PID(e.where.Sink), m)
		})
	})
}

func (e ergoNear) asking(_ context.Context, n int, f func(remoteAsk) error) error {
	return inParallel(n, func() error {
		return e.in(func(p gen.Process) error {
			return f(func(m any) (digest, error) {
				reply, err := p.CallPID(gen.PID(e.where.Echo), m, int(askTimeout/time.Second))
				return digestOf(reply), err
			})
		})
	})
}
