// Package development holds the settings that make a node a development node.
package development

import (
	"cmp"
	"maps"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// Configure makes a node run alone on loopback, finalize upgrades, and only log missing types. Its backend
// must expect one node, and should keep the default number of replicas so that the cluster can grow.
func Configure(cluster *clusterd.Config) {
	cluster.Listen = cmp.Or(cluster.Listen, "127.0.0.1:0")
	cluster.Timing = cmp.Or(cluster.Timing, engine.Fast())
	cluster.FoundAlone, cluster.FinalizeUpgrades = true, true
	meta := map[string]string{health.DevelopmentKey: "true"}
	maps.Copy(meta, cluster.Meta)
	cluster.Meta = meta
}
