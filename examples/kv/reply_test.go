package main

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/examples/kv/internal/resp/resptest"
	"github.com/pando-go/pando/examples/kv/internal/store"
)

// TestEachCommandHasOneReply: so a connection stays in step, in and out of a
// transaction, whatever its commands are given.
func TestEachCommandHasOneReply(t *testing.T) {
	var names []string
	for _, v := range serverCommands() {
		if v.name != "quit" && !strings.HasSuffix(v.name, "subscribe") { // those have one reply a channel
			names = append(names, v.name, v.name)
		}
	}
	for _, c := range store.Commands() {
		names = append(names, c.Name)
	}
	words := strings.Fields(`a {a}b {a}c b 0 1 -1 x * 2 3 setname auth default get match count type string
		slots shards nodes info myid keyslot countkeysinslot getkeysinslot replicas meet forget failover links backup
		id getname setinfo list docs getkeys filterby pattern 127.0.0.1 save resetstat set sync no-evict`)
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		r := rand.New(rand.NewPCG(1, 4))
		for range 8_000 {
			command := names[r.IntN(len(names))]
			for range r.IntN(5) {
				command += " " + words[r.IntN(len(words))]
			}
			if got := nodes[0].ask(command); !resptest.IsOne([]byte(got)) {
				t.Errorf("%s: got %q, want one reply", command, got)
			}
		}
	})
}
