package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
)

// Tools empty a slot by listing some keys and deleting them, until the list is empty.
func TestGetKeysInSlotAfterDeletes(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x := nodes[0]
		for i := range 602 {
			x.ask(fmt.Sprintf("set {a}%d 1", i))
		}
		for left := 602; left > 0; left -= 5 {
			keys := bulks([]byte(x.ask("cluster getkeysinslot 15495 5")))
			if want := min(left, 5); len(keys) != want {
				t.Fatalf("with %d keys left: got %q, want %d keys", left, keys, want)
			}
			for _, key := range keys {
				x.ask("del " + string(key))
			}
		}
	})
}

// slowTables lets the cached table expire before every call.
type slowTables struct{ backend }

func (b slowTables) table() *table {
	time.Sleep(2 * tableAge)
	return b.backend.table()
}

func TestClusterReplicasWhileTheTableIsRenewed(t *testing.T) {
	withNodes(t, 2, "quorum", false, func(k *clustertest.Kit, nodes []*testNode) {
		x := nodes[0]
		command, replica := "cluster replicas "+x.srv.id, nodes[1].srv.id
		k.Eventually("node 2 is a replica", func() bool { return strings.Contains(x.ask(command), replica) })
		x.srv.backend = slowTables{x.backend}
		if got := x.ask(command); !strings.Contains(got, replica) {
			t.Errorf("got %q, want node 2", got)
		}
	})
}

// TestEachNodeHasOneRole: clients keep one role per node, and omit replicas from commands on all keys.
func TestEachNodeHasOneRole(t *testing.T) {
	withNodes(t, 3, "quorum", false, func(_ *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		got := nodes[0].ask("cluster slots")
		if addresses := strings.Count(got, "10.0.0."); !strings.HasPrefix(got, fmt.Sprintf("*%d\r\n", addresses)) {
			t.Errorf("CLUSTER SLOTS: got %d nodes in %.5q, want one per range", addresses, got)
		}
		got = nodes[0].ask("cluster shards")
		for i, x := range nodes {
			if n := strings.Count(got, x.srv.id); n != 1 {
				t.Errorf("CLUSTER SHARDS: got node %d in %d shards, want 1", i+1, n)
			}
		}
	})
}
