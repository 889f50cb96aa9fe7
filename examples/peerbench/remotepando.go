package main

import (
	"context"
	"errors"
	"log/slog"
	"net"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/peerbench/internal/benchpb"
	"github.com/pando-go/pando/remote"
)

// pandoNear sends through typed refs, with defaults. It uses Ref.Send, which blocks while the
// outbound queue is full, as a fast producer must.
type pandoNear struct{ sink, echo actor.Ref[*benchpb.Load] }

// pandoVariant selects the transport options that differ from the defaults.
type pandoVariant struct{ tls, noPoll bool }

// startPandoNode starts a node on a free port.
func startPandoNode(s sideConfig, v pandoVariant) (*actor.System, error) {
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

func servePando(v pandoVariant) func(sideConfig) (far, error) {
	return func(s sideConfig) (far, error) {
		return servePandoActors(s, v, func(_ *actor.Context[*benchpb.Load], m *benchpb.Load) error {
			s.got(m.Seq, len(m.Text))
			return nil
		})
	}
}

// servePandoActors starts a node with a counting actor and an echo for messages of type M.
func servePandoActors[M any](s sideConfig, v pandoVariant, count func(*actor.Context[M], M) error) (far, error) {
	sys, err := startPandoNode(s, v)
	if err != nil {
		return far{}, err
	}
	if _, err := actor.Spawn(sys, "sink", actor.Func(count)); err != nil {
		return far{}, err
	}
	_, err = actor.Spawn(sys, "echo", actor.Func(func(c *actor.Context[M], m M) error {
		c.Reply(m)
		return nil
	}))
	return far{sys.Address()}, err
}

func dialPando(v pandoVariant) func(context.Context, sideConfig, string) (near, error) {
	return func(_ context.Context, s sideConfig, address string) (near, error) {
		sink, echo, err := dialPandoActors[*benchpb.Load](s, v, address)
		return pandoNear{sink, echo}, err
	}
}

// dialPandoActors starts a node, and returns its refs to the actors at address.
func dialPandoActors[M any](s sideConfig, v pandoVariant, address string) (sink, echo actor.Ref[M], _ error) {
	sys, err := startPandoNode(s, v)
	if err != nil {
		return sink, echo, err
	}
	base := "pando://peerbench@" + address
	sink, err1 := actor.ParseRef[M](sys, base+"/sink")
	echo, err2 := actor.ParseRef[M](sys, base+"/echo")
	return sink, echo, errors.Join(err1, err2)
}

func (p pandoNear) telling(ctx context.Context, f func(remoteTell) error) error {
	return f(func(m *benchpb.Load) error {
		if m == nil {
			return nil
		}
		return p.sink.Send(ctx, m)
	})
}

func (p pandoNear) asking(ctx context.Context, n int, f func(remoteAsk) error) error {
	return inParallel(n, func() error {
		return f(func(m *benchpb.Load) (*benchpb.Load, error) {
			return actor.Ask[*benchpb.Load](ctx, p.echo.With(m))
		})
	})
}
