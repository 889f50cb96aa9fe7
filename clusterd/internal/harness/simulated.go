package harness

import (
	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"
)

// Install marks the actor system of a node whose network is simulated. The node calls it before it installs its
// services.
func (n Node) Install(sys *pa.ActorSystem) {
	if n.Listen != nil {
		sys.Extensions.Register(simulated{})
	}
}

// Simulated reports whether a node runs in a test's simulated network, where services need no store.
func Simulated(sys *pa.ActorSystem) bool {
	_, ok := sys.Extensions.Get(extensionID).(simulated)
	return ok
}

type simulated struct{}

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (simulated) ExtensionID() extensions.ExtensionID { return extensionID }
