package main

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSlotThatCannotBeCounted: a slot that does not answer is not taken for an empty one.
func TestSlotThatCannotBeCounted(t *testing.T) {
	proctest.LongOnly(t)
	// Each command waits for the slot, and after some seconds the node is no longer its primary.
	expectErrorsWhenCutOff(t, "scan 0", "keys *", "flushall")
	expectErrorsWhenCutOff(t, "dbsize", "randomkey")
	expectErrorsWhenCutOff(t, "cluster countkeysinslot 12182", "cluster getkeysinslot 12182 1")
}

// expectErrorsWhenCutOff cuts off the primary of the key foo, in slot 12182, and sends it commands.
func expectErrorsWhenCutOff(t *testing.T, commands ...string) {
	t.Helper()
	withNodes(t, 3, "quorum", false, func(k *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		i := slices.IndexFunc(nodes, func(x *testNode) bool { return x.ask("set foo 1") == "+OK\r\n" })
		k.Split([]int{i + 1}, []int{(i+1)%3 + 1, (i+2)%3 + 1})
		k.Eventually("the slot is not served", func() bool { return strings.HasPrefix(nodes[i].ask("get foo"), "-") })
		for _, command := range commands {
			if got := nodes[i].ask(command); !strings.HasPrefix(got, "-") {
				t.Errorf("%s: got %q, want an error", command, got)
			}
		}
	})
}

// TestKeyspaceWithLostShards: with -proxy, slots without a primary are not taken for empty ones.
func TestKeyspaceWithLostShards(t *testing.T) {
	withNodes(t, 5, "quorum", true, func(k *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		k.Kill(4)
		k.Kill(5)
		k.Eventually("both are removed", func() bool { return len(nodes[0].backend.table().nodes) == 3 })
		time.Sleep(5 * time.Second) // for the shards that can elect a primary
		for _, command := range []string{"dbsize", "randomkey", "scan 0", "keys *", "flushall"} {
			if got, want := nodes[0].ask(command), "-"+errNotCovered+"\r\n"; got != want {
				t.Errorf("%s: got %q, want %q", command, got, want)
			}
		}
	})
}

// TestCountWaitsForOneSlotOnly: a node that is cut off does not wait for each of its slots in turn.
func TestCountWaitsForOneSlotOnly(t *testing.T) {
	withNodes(t, 3, "quorum", false, func(k *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		for i := range 60 {
			anywhere(t, nodes, "set "+strconv.Itoa(i)+" 1")
		}
		k.Split([]int{1, 2}, []int{3})
		time.Sleep(3 * time.Second) // its leases end
		start := time.Now()
		got := nodes[2].ask("dbsize")
		if took := time.Since(start); !strings.HasPrefix(got, "-") || took > askTimeout {
			t.Errorf("got %q after %v, want an error within %v", got, took, askTimeout)
		}
	})
}

// TestKeyspaceAsksSlotsConcurrently: commands on all keys do not take a round trip for each slot.
func TestKeyspaceAsksSlotsConcurrently(t *testing.T) {
	withNodes(t, 2, "quorum", true, func(k *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		k.Slow(1, 2, 5*time.Millisecond)
		var sets []string
		for i := range 1000 {
			sets = append(sets, "set "+strconv.Itoa(i)+" 1")
		}
		nodes[0].ask(sets...)
		for _, c := range []struct{ command, want string }{
			{"dbsize", ":1000\r\n"},
			{"keys *", "*1000\r\n"},
			{"scan 0 count 2000", "*2\r\n$1\r\n0\r\n*1000\r\n"},
			{"flushall", "+OK\r\n"},
			{"dbsize", ":0\r\n"},
		} {
			start := time.Now()
			got := nodes[0].ask(c.command)
			if took := time.Since(start); !strings.HasPrefix(got, c.want) || took > time.Second/2 {
				t.Errorf("%s: got %.20q after %v, want %q within 0.5 s", c.command, got, took, c.want)
			}
		}
	})
}

func TestInfoOmitsUnknownCounts(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		if got := nodes[0].ask("set a 1 ex 1000", "info keyspace"); !strings.Contains(got, "db0:keys=1\r\n") {
			t.Errorf("got %q, want only the number of keys", got)
		}
	})
}
