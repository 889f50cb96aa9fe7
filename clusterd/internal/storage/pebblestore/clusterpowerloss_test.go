package pebblestore

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

var clusterCuts = flag.Int("cuts", 2, "how many power losses TestClusterPowerLoss checks at each stage")

// TestClusterPowerLoss records the batches of three nodes that create a shard, write checkpoints and
// transfer the shard. It repeats them on Pebble, and cuts the power of all nodes during batches that store
// rows. A cluster on the remains must have all acknowledged calls on each node.
func TestClusterPowerLoss(t *testing.T) {
	longtest.Only(t)
	rng, batches := rand.New(rand.NewPCG(3, 4)), recordCluster(t)
	cuts, isCut := map[string]int{}, map[int]bool{}
	for _, i := range rng.Perm(len(batches)) {
		if stage := batches[i].stage; stage != "" && cuts[stage] < *clusterCuts {
			cuts[stage], isCut[i] = cuts[stage]+1, true
		}
	}
	if t.Logf("power losses: %v", cuts); len(cuts) != 4 {
		t.Fatal("want power losses at four stages")
	}
	var disks [3]*crashableStore
	for i := range disks {
		disks[i] = newCrashableStore(t)
	}
	for i, b := range batches {
		if !isCut[i] {
			must(t, disks[b.node].Apply(b.ops, b.sync))
			continue
		}
		var remains [3]*store.Memory
		for node, d := range disks {
			remains[node] = d.loseBatch(t, rng, func() {
				if node == b.node {
					must(t, d.Apply(b.ops, b.sync))
				}
			})
		}
		t.Run(b.stage, func(t *testing.T) { checkCluster(t, remains, b.acked) })
	}
}

// crashableStore is a store on a simulated disk.
type crashableStore struct {
	*Store
	disk       *vfs.MemFS
	beforeSync atomic.Pointer[func()]
}

func newCrashableStore(t *testing.T) *crashableStore {
	dir := t.TempDir()
	s := &crashableStore{disk: memoryDisk(t, dir)}
	s.Store = open(t, dir, onDisk(s.disk, func(op errorfs.Op) error {
		if f := s.beforeSync.Load(); f != nil && isSync(op) {
			(*f)()
		}
		return nil
	}))
	return s
}

// loseBatch returns the contents of the store after a power loss at the first sync of write, or else at
// its end. None, some or all of the unsynced blocks survive. The store itself continues.
func (s *crashableStore) loseBatch(t *testing.T, rng *rand.Rand, write func()) *store.Memory {
	marker, err := os.ReadFile(filepath.Join(s.dir, storedir.MainFile))
	must(t, err)
	cut := sync.OnceValue(func() *vfs.MemFS {
		return s.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * rng.IntN(3), RNG: rng})
	})
	s.beforeSync.Store(new(func() { cut() }))
	write()

	dir := t.TempDir() // the original is locked
	must(t, os.WriteFile(filepath.Join(dir, storedir.MainFile), marker, 0o600))
	must(t, cut().Rename(s.dir, dir))
	reopened, contents := open(t, dir, onDisk(cut(), nil)), new(store.Memory)
	must(t, reopened.Range(nil, nil, func(key, value []byte) error {
		return contents.Apply([]store.Op{store.Put(key, bytes.Clone(value))}, true)
	}))
	must(t, reopened.Close())
	return contents
}

// The documents together need several batches to be transferred.
const documentCount, documentBytes = 16, 30 << 10

type document struct {
	Edits int
	Text  []byte
}

var (
	documents    = entity.Define[document]("document")
	editDocument = entity.NewCommand[entity.None](documents, "edit")
	readDocument = entity.NewQuery[entity.None, document](documents, "read")
)

// documentText is empty until the first edit.
func documentText(edits int) []byte {
	return bytes.Repeat([]byte{byte(edits)}, min(edits, 1)*documentBytes)
}

func documentNode(s store.Store) clusterd.Config {
	host := entity.Host(durable.Host(durable.Config{Store: s, Shards: 1}).(entity.Backend),
		editDocument.Handle(func(c *entity.Context[document], _ entity.None) error {
			*c.State = document{c.State.Edits + 1, documentText(c.State.Edits + 1)}
			return nil
		}),
		readDocument.Handle(func(d *document, _ entity.None) (document, error) { return *d, nil }))
	return clusterd.Config{Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{host}}
}

type clusterBatch struct {
	node  int // from 0
	ops   []store.Op
	sync  bool
	stage string // empty unless the batch concerns rows
	acked int    // the number of edits that were acknowledged before it was written
}

// batchRecorder collects the batches of a cluster in the order in which they are written.
type batchRecorder struct {
	acked atomic.Int64

	mu      sync.Mutex
	batches []clusterBatch
	created [3]bool
}

func (r *batchRecorder) record(node int, ops []store.Op, sync bool) {
	puts := func(tag byte) bool {
		return slices.ContainsFunc(ops, func(op store.Op) bool { return op.To == nil && op.Key[0] == tag })
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	b := clusterBatch{node: node, ops: ops, sync: sync, acked: int(r.acked.Load())}
	// The tags are those of the embedded backend's layout.
	switch rows, index, created := puts('u') || puts('v'), puts('s'), r.created[node]; {
	case rows && index && created:
		b.stage = "checkpoint"
	case rows && index:
		b.stage, r.created[node] = "creation", true
	case rows:
		b.stage = "transfer"
	case index && created && slices.ContainsFunc(ops, func(op store.Op) bool { return op.Key[0] == 'v' }):
		b.stage = "end of transfer"
	}
	r.batches = append(r.batches, b)
}

func recordCluster(t *testing.T) []clusterBatch {
	var r batchRecorder
	var disks [3]store.Memory
	for node := range disks {
		disks[node].Fault = func(ops []store.Op, sync bool) error {
			time.Sleep(10 * time.Millisecond) // an acknowledgement that does not wait for the batch comes first
			r.record(node, ops, sync)
			return nil
		}
	}
	clustertest.Run(t, 3, func(i int) clusterd.Config { return documentNode(&disks[i-1]) }, func(k *clustertest.Kit) {
		edit := func(times int) {
			for range times {
				must(k.T, editDocument.Call(k.T.Context(), k.Node(1), fmt.Sprint(r.acked.Load()%documentCount), entity.None{}))
				r.acked.Add(1)
			}
		}
		edit(documentCount)
		time.Sleep(3 * time.Second)
		k.Kill(3)
		k.Settle()
		edit(2 * documentCount) // more than the log retains
		time.Sleep(3 * time.Second)
		edit(2)
		k.Restart(3)
		edit(documentCount)
		moveShard(k, 3)
	})
	return r.batches
}

func moveShard(k *clustertest.Kit, to int) {
	k.Eventually("the shard has moved", func() bool {
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
		defer cancel()
		return durable.Transfer(ctx, k.Node(1), 0, k.Address(to)) == nil
	})
}

func checkCluster(t *testing.T, disks [3]*store.Memory, acked int) {
	clustertest.Run(t, 3, func(i int) clusterd.Config { return documentNode(disks[i-1]) }, func(k *clustertest.Kit) {
		for node := 1; node <= len(disks); node++ {
			moveShard(k, node)
			for id := range documentCount {
				d, err := readDocument.Call(k.T.Context(), k.Node(node), fmt.Sprint(id), entity.None{})
				want := (acked + documentCount - 1 - id) / documentCount
				inFlight := id == acked%documentCount && d.Edits == want+1
				if intact := bytes.Equal(d.Text, documentText(d.Edits)); err != nil || !intact || d.Edits != want && !inFlight {
					k.T.Errorf("node %d, document %d: got %d edits (intact: %v), %v; want %d", node, id, d.Edits, intact, err, want)
				}
			}
		}
	})
}
