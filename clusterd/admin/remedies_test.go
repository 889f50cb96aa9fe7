package admin

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// threeReplicas returns a healthy cluster in which nodes a, b and c each hold all data.
func threeReplicas() adminapi.Overview {
	o := adminapi.Overview{Shards: adminapi.Shards{Shards: []adminapi.Shard{{Primary: "b", Replicas: []string{"a", "c"}}}}}
	for _, address := range []string{"a", "b", "c"} {
		o.Cluster.Members = append(o.Cluster.Members, adminapi.Member{Address: address, Reachable: true})
		o.Nodes = append(o.Nodes, adminapi.Report{Address: address, Healthy: true, Store: &adminapi.Store{Ready: true}, Ring: &ring.Status{ID: "1", Ranges: ringRanges}})
	}
	return o
}

func suggestsDiscarding(o adminapi.Overview) bool {
	for _, p := range problems(o) {
		if strings.Contains(p.Remedy, "empty") || strings.Contains(p.Remedy, "replace") {
			return true
		}
	}
	return false
}

func TestEmptyDirectoryNeedsAMajorityElsewhere(t *testing.T) {
	faults := map[string]func(*adminapi.Report){
		"failed store":     func(r *adminapi.Report) { r.Store.Fault = "input/output error" },
		"damaged store":    func(r *adminapi.Report) { r.Findings = []adminapi.Problem{{Code: "store_damaged"}} },
		"unreadable shard": func(r *adminapi.Report) { r.Store.FailedShards = []int{0} },
		"store in use":     func(r *adminapi.Report) { r.Store.Unused, r.Store.Fault = true, durable.ErrStoreInUse.Error() },
		"foreign store":    func(r *adminapi.Report) { r.Store.Unused, r.Store.Fault = true, durable.ErrForeignStore.Error() },
		"failed ring":      func(r *adminapi.Report) { r.Ring.StoreFault = "input/output error" },
	}
	risks := map[string]func(*adminapi.Overview){
		"no report":          func(o *adminapi.Overview) { o.Nodes[2] = adminapi.Report{Address: "c", NoAdmin: true} },
		"recovering replica": func(o *adminapi.Overview) { o.Nodes[2].Store.Recovering = 1 },
		"replicated data":    func(o *adminapi.Overview) { o.Nodes[2].ReplicatedFault = "input/output error" },
		"unknown shards":     func(o *adminapi.Overview) { o.Shards.Shards = nil },
		"no primary":         func(o *adminapi.Overview) { o.Shards.Shards[0] = adminapi.Shard{Replicas: []string{"b", "c"}} },
		"missing replica":    func(o *adminapi.Overview) { o.Shards.Shards[0].Missing = 1 },
		"two replicas":       func(o *adminapi.Overview) { o.Shards.Shards[0].Replicas = []string{"a"} },
		"filling ring":       func(o *adminapi.Overview) { o.Nodes[2].Ring.Filling = 1 },
		"ring of two":        func(o *adminapi.Overview) { o.Nodes[2].Ring = nil },
		"single node":        func(o *adminapi.Overview) { o.Nodes = o.Nodes[:1] },
	}
	for name, fault := range faults {
		risks[name+" on a second node"] = func(o *adminapi.Overview) { fault(&o.Nodes[2]) }
	}
	for faultName, fault := range faults {
		for riskName, risk := range risks {
			o := threeReplicas()
			if fault(&o.Nodes[0]); !suggestsDiscarding(o) {
				t.Fatalf("%s: got %+v, want an empty directory suggested", faultName, problems(o))
			}
			if risk(&o); suggestsDiscarding(o) {
				t.Errorf("%s, %s: got %+v, want all directories kept", faultName, riskName, problems(o))
			}
		}
	}
}

func TestBackupPrecedesTheRestartOfANeededStore(t *testing.T) {
	o := threeReplicas()
	for i, want := range []bool{false, true, true} {
		o.Nodes[i].Store.Fault = "the store's files were deleted"
		if remedy := problems(o)[0].Remedy; strings.HasPrefix(remedy, "first save its store") != want {
			t.Errorf("with %d failed stores: got %q; want a backup first: %t", i+1, remedy, want)
		}
	}
}

func TestFailingLookupsAreNotBlamedOnNetwork(t *testing.T) {
	o := threeReplicas()
	o.Cluster.Members[1].Reachable, o.Cluster.BrokenLinks = false, [][2]string{{"a", "c"}}
	o.Nodes[0].Findings = []adminapi.Problem{{Code: "address_unresolved"}}
	for _, o.Cluster.NoQuorum = range []bool{false, true} {
		if remedies := fmt.Sprint(problems(o)); strings.Contains(remedies, "repair the network") || !strings.Contains(remedies, "repair DNS") {
			t.Errorf("got %s, want DNS repaired", remedies)
		}
	}
}
