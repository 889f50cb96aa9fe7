package durable_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// writer writes new keys, one after the other, from one node.
type writer struct {
	done                    atomic.Int64 // len of acked
	acked, unknown, refused []string     // the writer's own until it ends
}

// pace is between two writes of a writer.
var pace = flag.Duration("pace", 100*time.Millisecond, "between two writes in TestPartition")

// run writes a key at each pace until ctx ends; only such keys, unless
// own is "", whose primary is at own when it starts.
func (w *writer) run(ctx context.Context, n *clusterd.Node, kind durable.Kind[*wrapperspb.Int64Value], name, own string) {
	shards := shardsAt(n, own)
	for ; len(shards) == 0 && ctx.Err() == nil; shards = shardsAt(n, own) {
		time.Sleep(*pace) // the table is on its way
	}
	for i := 0; ctx.Err() == nil; i++ {
		key := fmt.Sprintf("%s %d", name, i)
		if row, err := durable.RowOf(n, slots.Of(key)); err != nil || !shards[row.Shard] {
			time.Sleep(time.Microsecond) // or virtual time would stand still
			continue
		}
		_, err := durable.Ask[*wrapperspb.Int64Value](ctx, durable.Ref(n, kind, key).With(wrapperspb.Int64(1)).Within(time.Second))
		switch {
		case err == nil:
			w.acked = append(w.acked, key)
			w.done.Add(1)
		case errors.Is(err, durable.ErrUnknownOutcome):
			w.unknown = append(w.unknown, key)
		default:
			w.refused = append(w.refused, key)
		}
		time.Sleep(*pace)
	}
}

// shardsAt are the shards whose primary is at an address; all for "".
func shardsAt(n *clusterd.Node, address string) map[int]bool {
	shards := map[int]bool{}
	rows, err := durable.Table(n)
	if err != nil {
		return nil
	}
	for _, r := range rows {
		if address == "" || r.Primary == address {
			shards[r.Shard] = true
		}
	}
	return shards
}

// lost are those of the acknowledged keys that are gone.
func (w *writer) lost(k *clustertest.Kit, node int, kind durable.Kind[*wrapperspb.Int64Value]) (n int) {
	k.T.Helper()
	for _, key := range w.acked {
		sum, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), durable.Ref(k.Node(node), kind, key).With(wrapperspb.Int64(0)).Within(time.Minute))
		switch {
		case err != nil:
			k.T.Fatalf("%s: %v", key, err)
		case sum.GetValue() == 0:
			n++
		case sum.GetValue() != 1:
			k.T.Errorf("%s: got %d, want 1: it was handled twice", key, sum.GetValue())
		}
	}
	return n
}

// TestPartition cuts a primary and its clients off from the two other nodes for 14
// s, as the anchor's test of Redis Cluster did, which then lost 60,170 to 66,941 of
// 72,371 to 84,950 acknowledged writes. At Quorum nothing may be lost. At Async what
// the old primary acknowledges until its lease ends is; the log says how much.
func TestPartition(t *testing.T) {
	for _, test := range []struct {
		name   string
		timing engine.Timing
		level  durable.Level
	}{
		{"quorum fast", engine.Fast(), durable.Quorum},
		{"quorum lan", engine.Lan(), durable.Quorum},
		{"async fast", engine.Fast(), durable.Async},
		{"async lan", engine.Lan(), durable.Async},
	} {
		if race.Enabled && strings.HasSuffix(test.name, "lan") {
			continue // the same code, for longer
		}
		t.Run(test.name, func(t *testing.T) { testPartition(t, test.timing, test.level) })
	}
}

func testPartition(t *testing.T, timing engine.Timing, level durable.Level) {
	kind := Counter
	kind.Level = level
	cfg := func(int) clusterd.Config {
		return clusterd.Config{Timing: timing, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 8}, kind)}}
	}
	clustertest.Run(t, 3, cfg, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		ctx, cancel := context.WithCancel(k.T.Context())
		var inside, outside writer
		var done sync.WaitGroup
		done.Go(func() { inside.run(ctx, k.Node(1), kind, "inside", k.Address(1)) })
		done.Go(func() { outside.run(ctx, k.Node(2), kind, "outside", "") })
		time.Sleep(time.Second)
		before := int(inside.done.Load())
		k.Split([]int{1}, []int{2, 3})
		time.Sleep(14 * time.Second)
		during := int(inside.done.Load()) - before
		k.HealAll()
		time.Sleep(10 * time.Second)
		cancel()
		done.Wait()
		settled(k, 3, 1, 2, 3)
		lostIn, lostOut := inside.lost(k, 3, kind), outside.lost(k, 3, kind)
		t.Logf("cut off: %d writes acknowledged, %d of them while cut, %d lost; the majority's side: %d acknowledged, %d lost; outcome unknown %d, refused %d",
			len(inside.acked), during, lostIn, len(outside.acked), lostOut,
			len(inside.unknown)+len(outside.unknown), len(inside.refused)+len(outside.refused))
		if level == durable.Quorum && lostIn+lostOut > 0 {
			t.Errorf("%d and %d acknowledged writes are lost", lostIn, lostOut)
		}
		if len(inside.acked) <= before+during {
			t.Error("after the heal nothing was acknowledged")
		}
	})
}
