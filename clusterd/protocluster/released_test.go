// Code generated from the exported names of all releases by examples/internal/released/record. DO NOT EDIT.

//lint:file-ignore SA1019 programs of a release use names that were deprecated later

package protocluster_test

import (
	cluster "github.com/asynkron/protoactor-go/cluster"
	clusterd "github.com/pando-go/pando/clusterd"
	protocluster "github.com/pando-go/pando/clusterd/protocluster"
)

func _() {
	var _ func(clusterd.Config) *protocluster.Provider = protocluster.New
	var _ func(*cluster.Cluster) *clusterd.Node = protocluster.NodeOf
	_ = protocluster.Provider{}
	var _ func() *clusterd.Node = new(protocluster.Provider).Node
	var _ func() cluster.IdentityLookup = new(protocluster.Provider).Lookup
	var _ func(*cluster.Cluster) error = new(protocluster.Provider).StartClient
	var _ func(*cluster.Cluster) error = new(protocluster.Provider).StartMember
	var _ func(bool) error = new(protocluster.Provider).Shutdown
}
