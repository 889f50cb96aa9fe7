package main

import (
	"context"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/peerbench/internal/benchpb"
	"github.com/pando-go/pando/remote"
)

// plainLoad is a benchpb.Load as an ordinary Go struct.
type plainLoad struct {
	Seq  uint64
	Text string
}

var _ = remote.RegisterType[plainLoad]("peerbench.Load")

// letters is the source of all texts. The text of a benchpb.Load is zero bytes, which JSON would escape.
var letters = strings.Repeat("x", 1024)

// plainOf returns the equivalent of m, without allocating.
func plainOf(m *benchpb.Load) plainLoad { return plainLoad{m.Seq, letters[:len(m.Text)]} }

// asLoad converts the reply to a request. It allocates only for a wrong reply.
func (m plainLoad) asLoad(request *benchpb.Load) *benchpb.Load {
	if m.Seq == request.Seq && len(m.Text) == len(request.Text) {
		return request
	}
	return &benchpb.Load{Seq: m.Seq, Text: []byte(m.Text)}
}

// pandoPlainNear is pandoNear for plain structs.
type pandoPlainNear struct{ sink, echo actor.Ref[plainLoad] }

func servePandoPlain(s sideConfig) (far, error) {
	return servePandoActors(s, pandoVariant{}, func(_ *actor.Context[plainLoad], m plainLoad) error {
		s.got(m.Seq, len(m.Text))
		return nil
	})
}

func dialPandoPlain(_ context.Context, s sideConfig, address string) (near, error) {
	sink, echo, err := dialPandoActors[plainLoad](s, pandoVariant{}, address)
	return pandoPlainNear{sink, echo}, err
}

func (p pandoPlainNear) telling(ctx context.Context, f func(remoteTell) error) error {
	return f(func(m *benchpb.Load) error {
		if m == nil {
			return nil
		}
		return p.sink.Send(ctx, plainOf(m))
	})
}

func (p pandoPlainNear) asking(ctx context.Context, n int, f func(remoteAsk) error) error {
	return inParallel(n, func() error {
		return f(func(m *benchpb.Load) (*benchpb.Load, error) {
			reply, err := actor.Ask[plainLoad](ctx, p.echo.With(plainOf(m)))
			if err != nil {
				return nil, err
			}
			return reply.asLoad(m), nil
		})
	})
}
