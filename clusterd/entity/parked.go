package entity

import (
	"context"
	"iter"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// ParkedSend is a failed send without a fallback, or a fallback or task outcome whose handler has
// failed. It may also be a send or a timer that has reached [Config.MaxCrashes]. It is kept until it is
// retried or discarded.
type ParkedSend struct {
	FromKind, FromID string // the entity that sent it
	Kind, ID, Method string // the handler that failed
	Request          []byte // JSON or protobuf
	Error            string
	Since            time.Time

	shard, name string
}

// Parked yields the parked sends of the whole cluster. An error ends the sequence.
func Parked(ctx context.Context, via Caller) iter.Seq2[ParkedSend, error] {
	return func(yield func(ParkedSend, error) bool) {
		err := scan(ctx, via, typed.ParkedQuery, typed.ShardKind, func(shard string, e *durablepb.Entity) bool {
			var p durablepb.Parked
			if err := proto.Unmarshal(e.State, &p); err != nil {
				p.Error = "the parked send is damaged: " + err.Error()
			}
			return yield(ParkedSend{
				FromKind: typed.DeclaredName(p.From.GetKind()), FromID: p.From.GetId(),
				Kind: typed.DeclaredName(p.To.GetKind()), ID: p.To.GetId(), Method: p.To.GetMethod(),
				Request: p.Invocation.GetRequest(), Error: p.Error, Since: time.Unix(0, p.Since), shard: shard, name: e.Id,
			}, nil)
		})
		if err != nil {
			yield(ParkedSend{}, err)
		}
	}
}

// Retry replaces the parked send with a new send to the same handler, or resumes the timer. It fails with
// [ErrPermanent] if the send is no longer parked.
func (p ParkedSend) Retry(ctx context.Context, via Caller) error {
	return p.remove(ctx, via, typed.RetryMethod)
}

// Discard removes the parked send. It fails with [ErrPermanent] if the send is no longer parked.
func (p ParkedSend) Discard(ctx context.Context, via Caller) error {
	return p.remove(ctx, via, typed.DiscardMethod)
}

func (p ParkedSend) remove(ctx context.Context, via Caller, method string) error {
	_, err := call(ctx, via.System(), caller.Request{Kind: typed.ShardKind, ID: p.shard, Method: method, Data: []byte(p.name)})
	return err
}
