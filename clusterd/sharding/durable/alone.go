package durable

import (
	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/backend/memory"
	"github.com/pando-go/pando/clusterd/internal/entities"
)

// RunAlone runs entities of the given kinds without a cluster or a disk, starting with no stored state. Refs of sys
// reach them, and they stop when sys is closed.
//
// It is for Pando's own packages. Tests use package durabletest.
func RunAlone(sys *actor.System, kinds ...AnyKind) (*entities.Alone, error) {
	byName, err := kindsOf(kinds)
	if err != nil {
		return nil, err
	}
	return entities.RunAlone(Config{}.withDefaults().forRuntime(sys, byName), memory.New())
}
