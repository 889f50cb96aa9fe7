// Package seedlist gives the services of a node its list of seeds, which the node's public API does not offer.
package seedlist

import (
	"context"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
)

// List describes how a node finds its cluster when it starts.
type List struct {
	// Addresses are the configured seeds. A node with discovery has none.
	Addresses []string
	// Seeds are the current seeds, also with discovery.
	Seeds *Seeds
	// Lookup resolves a host name as a dial would. It is nil in a simulated network without DNS.
	Lookup func(ctx context.Context, host string) error
}

// Set stores the list of a node. It must be called before the node installs its services.
func Set(sys *actor.System, list List) { sys.Proto().Extensions.Register(list) }

// Of returns the list of a node.
func Of(sys *actor.System) List {
	list, _ := sys.Proto().Extensions.Get(extensionID).(List)
	return list
}

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (List) ExtensionID() extensions.ExtensionID { return extensionID }
