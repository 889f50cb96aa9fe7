package clusterd

import (
	"cmp"
	"maps"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// ForDevelopment returns c with the settings of a development node, which runs alone, finalizes upgrades, and only
// logs missing types. Listen defaults to a free port on loopback, and Timing to [engine.Fast]. The node's backend
// must expect one node, and should keep the default number of replicas so that the cluster can grow.
func (c Config) ForDevelopment() Config {
	c.Listen = cmp.Or(c.Listen, "127.0.0.1:0")
	c.Timing = cmp.Or(c.Timing, engine.Fast())
	c.FoundAlone, c.FinalizeUpgrades = true, true
	meta := map[string]string{health.DevelopmentKey: "true"}
	maps.Copy(meta, c.Meta)
	c.Meta = meta
	return c
}
