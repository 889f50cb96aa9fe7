package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/slots"
)

func TestLargeSlotMovesInMemory(t *testing.T) {
	withNodes(t, 3, levelMemory, true, func(k *clustertest.Kit, nodes []*testNode) {
		const keys, size = 20, 1 << 20
		for i := range keys {
			if got := nodes[0].ask(fmt.Sprintf("setrange {foo}%d %d x", i, size-1)); got != fmt.Sprintf(":%d\r\n", size) {
				t.Fatalf("setrange: got %q", got)
			}
		}
		owner := slices.IndexFunc(nodes, func(x *testNode) bool { _, here := x.backend.owner(slots.Of("foo")); return here })
		if err := k.Node(owner + 1).Leave(k.T.Context()); err != nil {
			t.Fatal(err)
		}
		stays := nodes[(owner+1)%len(nodes)]
		k.Eventually("two nodes have all slots", func() bool { return strings.Contains(stays.ask("cluster info"), "cluster_size:2") })
		for i := range keys {
			if got := stays.ask(fmt.Sprintf("strlen {foo}%d", i)); got != fmt.Sprintf(":%d\r\n", size) {
				t.Errorf("strlen {foo}%d: got %q", i, got)
			}
		}
	})
}
