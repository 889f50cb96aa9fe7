package caller

import (
	"context"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

type horizonKey struct{}

// horizon is the period in which a task is attempted, together with the task's entity and key.
type horizon struct {
	start, end int64
	entity     shardstate.Key
	taskKey    string
}

// WithHorizon returns the context for an attempt of a stored task. Calls that are made with it carry
// the time until which the task is retried, so that their idempotency keys outlast the retries. Calls to
// its own entity also name the task, so that they cannot follow its purge.
func WithHorizon(ctx context.Context, t *typed.Task, entity shardstate.Key, in *durablepb.Invocation) context.Context {
	end := shardstate.Nanos(time.Unix(0, in.Since).Add(t.GiveUpAfter).Add(t.AttemptTimeout))
	return context.WithValue(ctx, horizonKey{}, horizon{in.Since, end, entity, in.TaskKey})
}

// describeCallingTask adds the calling task, if there is one, to an attempt of r.
func describeCallingTask(ctx context.Context, r Request, call *durablepb.Call) {
	task, _ := ctx.Value(horizonKey{}).(horizon)
	if r.Key != "" {
		call.TaskStart, call.KeyHorizon = task.start, task.end
	}
	if task.entity == (shardstate.Key{Kind: r.Kind, ID: r.ID}) {
		call.OwnTask = task.taskKey
	}
}
