// Package smallcaps lets a test fill a shard with a few tasks, sends or timers.
package smallcaps

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Backend is an entity.Backend whose shards have the same cap on their tasks, sends and timers.
type Backend struct {
	// Installer is the backend that stores the entities.
	typed.Installer
	// Cap replaces each cap. Zero keeps the real ones.
	Cap int
}

// InstallTyped implements entity.Backend.
func (b Backend) InstallTyped(n *clusterd.Node, app *typed.Application) error {
	app.ShardCap = b.Cap
	return b.Installer.InstallTyped(n, app)
}
