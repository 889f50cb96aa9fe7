package typed

import (
	"context"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// KeyExpiredCode marks an unknown outcome that no further attempt can settle: the call comes from a
// task, and the shard may have forgotten its idempotency key.
const KeyExpiredCode = "$key-expired"

type horizonKey struct{}

// horizon is the period in which a task is attempted.
type horizon struct{ start, end int64 }

// WithHorizon returns the context for an attempt of a stored task. Calls that are made with it carry
// the time until which the task is retried, so that their idempotency keys outlast the retries.
func (t *Task) WithHorizon(ctx context.Context, in *durablepb.Invocation) context.Context {
	return context.WithValue(ctx, horizonKey{}, horizon{in.Since, shardstate.Nanos(time.Unix(0, in.Since).Add(t.GiveUpAfter).Add(t.AttemptTimeout))})
}
