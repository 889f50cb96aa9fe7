package projection

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// projectionCall runs the application's code for a projection: one handler, or one transaction of a sink.
type projectionCall struct {
	host    *Host
	name    string
	current atomic.Pointer[feedItem] // whose handler is running or has failed
	done    chan struct{}
	err     error // set before done is closed
}

// abandonedError means that a call has ignored its deadline.
type abandonedError struct{ call *projectionCall }

func (abandonedError) Error() string {
	return "the handler has ignored its deadline, and is still running"
}

func newProjectionCall(host *Host, name string) *projectionCall {
	return &projectionCall{host: host, name: name, done: make(chan struct{})}
}

// HandlerName identifies the projection for operators.
func (c *projectionCall) HandlerName() string { return "projection " + c.name }

// run calls f on another goroutine, and abandons it some time after the timeout. It waits that long even
// if ctx ends, because a rebuild must not clear the results while a handler is writing.
func (c *projectionCall) run(ctx context.Context, timeout time.Duration, f func(context.Context) error) error {
	var call contain.Call
	call.Init(c.host.cfg.Containment, c)
	if err := call.Begin(ctx, contain.Work{}); err != nil { // the projector has admitted its batch
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	go func() {
		defer close(c.done)
		defer call.Returned(false)
		contain.GrowStack()
		contain.Guard(func() { c.err = f(ctx) }, c.panicked)
	}()
	inTime := call.Await(c.done, wait.Sum(timeout, c.host.cfg.AbandonAfter))
	if !inTime {
		return abandonedError{c}
	}
	return c.err
}

// handle calls the handler of an item. Only the argument of run calls it.
func (c *projectionCall) handle(ctx context.Context, build uint64, item *feedItem) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	c.current.Store(item)
	err := c.host.cfg.App.Projections[c.name].Handle(ctx, c.host.cfg.System, build, item.FeedEntry)
	if err == nil {
		c.current.Store(nil)
	}
	return err
}

func (c *projectionCall) panicked(reason any) {
	var kind, id string
	if item := c.current.Load(); item != nil {
		kind, id = typed.DeclaredName(item.Kind), item.Id
	}
	c.host.cfg.Log.Error("projection handler panicked", "projection", c.name, "kind", kind, "id", id, "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
	c.err = fmt.Errorf("panic: %v", reason)
}
