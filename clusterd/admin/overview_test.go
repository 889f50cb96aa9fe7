package admin

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// Shards that wait for their first nodes are not taken for lost.
func TestShardsThatHaveNotBegunNeedNoRestore(t *testing.T) {
	const why = "there are 1 of the 3 nodes that form a new store: start the others"
	o := adminapi.Overview{Cluster: adminapi.Cluster{Members: []adminapi.Member{{Address: "n1:1", Reachable: true}}}, Shards: adminapi.Shards{Shards: make([]adminapi.Shard, 8)}}
	o.Nodes = []adminapi.Report{{Address: "n1:1", Healthy: true, Store: &adminapi.Store{WaitingFor: why}}}
	if remedy := problems(o)[0].Remedy; !strings.Contains(remedy, why) || strings.Contains(remedy, "restore") {
		t.Errorf("in a new cluster the remedy is %q", remedy)
	}
	o.Nodes = append(o.Nodes, adminapi.Report{Address: "n2:1", Healthy: true, Store: &adminapi.Store{Ready: true}})
	if remedy := problems(o)[0].Remedy; !strings.Contains(remedy, "restore") {
		t.Errorf("beside a node with data the remedy is %q", remedy)
	}
}
