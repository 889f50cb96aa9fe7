// Package clientwait lets a leaving node wait for the clients of its gateway, whose package it cannot import.
// The wait is no leave hook, because it must follow the step that fails the asks which entities have left behind.
package clientwait

import (
	"context"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
)

// Set registers a function that returns once the clients have their replies, or its context ends. Call it
// before sys has traffic.
func Set(sys *actor.System, wait func(context.Context)) {
	sys.Proto().Extensions.Register(waiter(wait))
}

// Wait calls the function of [Set], if the node has a gateway.
func Wait(ctx context.Context, sys *actor.System) {
	if wait, ok := sys.Proto().Extensions.Get(extensionID).(waiter); ok {
		wait(ctx)
	}
}

type waiter func(context.Context)

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (waiter) ExtensionID() extensions.ExtensionID { return extensionID }
