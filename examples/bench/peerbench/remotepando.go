package main

import (
	"context"
	"errors"
	"log/slog"
	"net"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/bench/peerbench/internal/benchpb"
	"github.com/pando-go/pando/remote"
)

// pandoVariant selects the encoding, and the transport options that differ from the defaults.
type pandoVariant struct{ tls, noPoll, plain bool }

// start starts a node on a free port.
func (v pandoVariant) start(s sideConfig) (*actor.System, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	quiet := slog.New(slog.DiscardHandler)
	sys, err := actor.NewSystem(actor.Config{Name: "peerbench", Address: ln.Addr().String(), Logger: quiet})
	if err != nil {
		return nil, err
	}
	cfg := remote.Config{Logger: quiet, Expose: []string{"sink", "echo"}, DisableBusyPoll: v.noPoll}
	if v.tls {
		if cfg.TLS, err = s.identity.mutual(); err != nil {
			return nil, err
		}
	}
	_, err = remote.Listen(sys, ln, cfg)
	return sys, err
}

func (v pandoVariant) serve(s sideConfig) (far, error) {
	sys, err := v.start(s)
	if err != nil {
		return far{}, err
	}
	switch {
	case v.plain && s.payload == anOrder:
		err = spawnPandoActors[pandoOrder](sys, s.got)
	case v.plain:
		err = spawnPandoActors[plainLoad](sys, s.got)
	case s.payload == anOrder:
		err = spawnPandoActors[*benchpb.Order](sys, s.got)
	default:
		err = spawnPandoActors[*benchpb.Load](sys, s.got)
	}
	return far{sys.Address()}, err
}

// spawnPandoActors spawns a counting actor and an echo for messages of type M.
func spawnPandoActors[M any](sys *actor.System, got func(digest)) error {
	_, err1 := actor.Spawn(sys, "sink", actor.Func(func(_ *actor.Context[M], m M) error {
		got(digestOf(m))
		return nil
	}))
	_, err2 := actor.Spawn(sys, "echo", actor.Func(func(c *actor.Context[M], m M) error {
		c.Reply(m)
		return nil
	}))
	return errors.Join(err1, err2)
}

func (v pandoVariant) dial(_ context.Context, s sideConfig, address string) (near, error) {
	sys, err := v.start(s)
	if err != nil {
		return nil, err
	}
	switch {
	case v.plain && s.payload == anOrder:
		replyTo, err := actor.Spawn(sys, "checkout", actor.Func(func(*actor.Context[string], string) error { return nil }))
		if err != nil {
			return nil, err
		}
		return newPandoNear(sys, address, func(seq uint64) pandoOrder { return pandoOrder(newOrder(seq, replyTo)) })
	case v.plain:
		return newPandoNear(sys, address, s.payload.plainLoad)
	case s.payload == anOrder:
		return newPandoNear(sys, address, func(seq uint64) *benchpb.Order { return s.payload.protobuf(seq).(*benchpb.Order) })
	}
	return newPandoNear(sys, address, func(seq uint64) *benchpb.Load { return s.payload.protobuf(seq).(*benchpb.Load) })
}

// pandoNear sends through typed refs, with defaults. It uses Ref.Send, which blocks while the
// outbound queue is full, as a fast producer must.
type pandoNear[M any] struct {
	sink, echo actor.Ref[M]
	build      func(seq uint64) M
}

func newPandoNear[M any](sys *actor.System, address string, build func(seq uint64) M) (near, error) {
	base := "pando://peerbench@" + address
	sink, err1 := actor.ParseRef[M](sys, base+"/sink")
	echo, err2 := actor.ParseRef[M](sys, base+"/echo")
	return pandoNear[M]{sink, echo, build}, errors.Join(err1, err2)
}

func (p pandoNear[M]) message(seq uint64) any { return p.build(seq) }

func (p pandoNear[M]) telling(ctx context.Context, f func(remoteTell) error) error {
	return f(func(m any) error {
		if m == nil {
			return nil
		}
		return p.sink.Send(ctx, m.(M))
	})
}

func (p pandoNear[M]) asking(ctx context.Context, n int, f func(remoteAsk) error) error {
	return inParallel(n, func() error {
		return f(func(m any) (digest, error) {
			reply, err := actor.Ask[M](ctx, p.echo.With(m.(M)))
			if err != nil {
				return digest{}, err
			}
			return digestOf(reply), nil
		})
	})
}
