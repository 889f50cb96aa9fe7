package main

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// topologyFaults need nodes with different configurations.
func topologyFaults() []fault {
	return []fault{{
		name: "all nodes with data are gone",
		setup: drillSetup{configure: func(d *drill, node int, cfg *clusterd.Config) {
			shards := durable.Config{Shards: 4, Replicas: 2}
			cfg.Services[0] = durable.Proxy(shards, accounts)
			if node > 1 {
				shards.Store = &d.machines[node].durable
				cfg.Services[0] = durable.Host(shards, accounts)
			}
		}},
		inject:    loseMajority,
		condition: health.DataWithoutMembers, exit: 1, text: "no remaining member stores shards", remedy: "restart those nodes with their directories",
		also: func(d *drill) {
			for _, listing := range []string{"types", "retry all"} {
				d.expect(listing, 1, "could not be read")
			}
		},
		follow: func(d *drill) { d.restart(2, 3) },
	}, {
		name: "a second cluster has the same name",
		setup: drillSetup{configure: func(_ *drill, node int, cfg *clusterd.Config) {
			cfg.Seeds, cfg.ReportIslands = []string{"n1:1", "n2:1", "n4:1"}, true
			cfg.FoundAlone = node == 1 // the store is created without the last seed
			if node == 4 {
				cfg.Seeds, cfg.FoundAlone = []string{}, true
			}
		}},
		inject:    func(d *drill) { d.startWith(new(machine)) },
		condition: health.SeparateCluster, exit: 1, text: "another cluster of the same name is running", remedy: "run pandoctl yield on the cluster that should dissolve",
		follow: func(d *drill) {
			d.Eventually("the new cluster yields", func() bool {
				code, _ := d.output("yield -admin n4:1")
				return code == 0
			})
			d.Settle()
		},
	}}
}
