// Package leavehook lets Pando's packages read how long the leave hooks of a node may run, which the
// node's public API does not reveal.
package leavehook

import (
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

type timeout time.Duration

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (timeout) ExtensionID() extensions.ExtensionID { return extensionID }
