package caller

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// ResultGate waits until its user has memory for a result with this encoded size.
// It never fails for size 0.
type ResultGate func(ctx context.Context, size int) error

type gateKey struct{}

// WithResultGate returns a context whose calls and live reads pass the gate before they return a result.
// A live read also passes it before it fetches a large result, and with size 0 before it waits.
func WithResultGate(ctx context.Context, gate ResultGate) context.Context {
	return context.WithValue(ctx, gateKey{}, gate)
}

func passGate(ctx context.Context, size int) error {
	if gate, ok := ctx.Value(gateKey{}).(ResultGate); ok {
		return gate(ctx, size)
	}
	return nil
}

// admitResult returns the outcome of a call, or a failure if the gate has no memory for its result.
func admitResult(ctx context.Context, r Request, outcome *durablepb.Outcome) *durablepb.Outcome {
	switch err := passGate(ctx, len(outcome.Result)); {
	case err == nil:
		return outcome
	case r.Query:
		return typed.Refused("%v", err)
	default:
		return typed.Errorf(durablepb.Outcome_UNKNOWN, "the call succeeded, but its result was discarded: %v", err)
	}
}
