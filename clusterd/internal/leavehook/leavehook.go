// Package leavehook lets Pando's packages read how long the leave hooks of a node may run, which the
// node's public API does not reveal.
package leavehook

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
)

// SetTimeout records the time limit in a node's actor system, before the node installs its services.
func SetTimeout(sys *actor.System, d time.Duration) { sys.Proto().Extensions.Register(timeout(d)) }

// Timeout returns the time limit of the hooks of each phase. It is safe for concurrent use.
func Timeout(sys *actor.System) time.Duration {
	d, _ := sys.Proto().Extensions.Get(extensionID).(timeout)
	return time.Duration(d)
}

type deadlineKey struct{}

// WithLeaveDeadline records in the context of a phase's hooks when the whole leave must be complete.
func WithLeaveDeadline(ctx context.Context, deadline time.Time) context.Context {
	return context.WithValue(ctx, deadlineKey{}, deadline)
}

// Limit shortens a hook's context for a wait that must not make the leave fail. It ends after 45% of the
// time that is left, which is before the node reports that the hook has timed out.
func Limit(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Value(deadlineKey{}).(time.Time)
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Until(deadline)/100*45)
}

type timeout time.Duration

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (timeout) ExtensionID() extensions.ExtensionID { return extensionID }
