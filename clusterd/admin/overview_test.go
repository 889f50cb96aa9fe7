package admin

import (
	"strings"
	"testing"
)

// Shards that wait for their first nodes are not taken for lost.
func TestShardsThatHaveNotBegunNeedNoRestore(t *testing.T) {
	const why = "there are 1 of the 3 nodes that form a new store: start the others"
	o := Overview{Cluster: Cluster{Members: []Member{{Address: "n1:1", Reachable: true}}}, Shards: Shards{Shards: make([]Shard, 8)}}
	o.Nodes = []Report{{Address: "n1:1", Healthy: true, Store: &Store{Waiting: why}}}
	if cure := problems(o)[0].Cure; !strings.Contains(cure, why) || strings.Contains(cure, "restore") {
		t.Errorf("in a new cluster the cure is %q", cure)
	}
	o.Nodes = append(o.Nodes, Report{Address: "n2:1", Healthy: true, Store: &Store{Ready: true}})
	if cure := problems(o)[0].Cure; !strings.Contains(cure, "restore") {
		t.Errorf("beside a node with data the cure is %q", cure)
	}
}
