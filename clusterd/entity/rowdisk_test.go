package entity_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// This file has the helpers for tests of how the embedded backend uses its disks.

// The first bytes of keys, as in packages layout and rows.
const logTag, snapshotTag, checkpointTag, residentTag, coldTag = 'e', 'p', 's', 'u', 'v'

// rowDisk is a store whose reads and writes a test can observe or fail. Like a user's store, it has no views.
type rowDisk struct {
	store.Memory
	onWrite  atomic.Pointer[func(ops []store.Op, sync bool) error]
	onRead   atomic.Pointer[func(key, value []byte) error]
	capacity atomic.Int64 // that Space reports, if not 0
}

func (d *rowDisk) Apply(ops []store.Op, sync bool) error {
	if f := d.onWrite.Load(); f != nil {
		if err := (*f)(ops, sync); err != nil {
			return err
		}
	}
	return d.Memory.Apply(ops, sync)
}

func (d *rowDisk) Range(from, to []byte, visit func(key, value []byte) error) error {
	return d.Memory.Range(from, to, func(key, value []byte) error {
		if f := d.onRead.Load(); f != nil {
			if err := (*f)(key, value); err != nil {
				return err
			}
		}
		return visit(key, value)
	})
}

func (d *rowDisk) Space() (store.Space, error) {
	space, err := d.Memory.Space()
	if capacity := d.capacity.Load(); capacity > 0 {
		space.Free = max(capacity-space.Used, 0)
	}
	return space, err
}

// pairs returns copies of the pairs whose keys begin with a tag.
func (d *rowDisk) pairs(tag byte) (all []store.Op) {
	_ = d.Memory.Range([]byte{tag}, []byte{tag + 1}, func(key, value []byte) error {
		all = append(all, store.Put(bytes.Clone(key), bytes.Clone(value)))
		return nil
	})
	return all
}

// generations counts the copies of shards in rows.
func (d *rowDisk) generations() int {
	seen := map[string]bool{}
	for _, p := range append(d.pairs(residentTag), d.pairs(coldTag)...) {
		seen[string(p.Key[1:13])] = true
	}
	return len(seen)
}

func putsTag(ops []store.Op, tag byte) bool {
	return slices.ContainsFunc(ops, func(op store.Op) bool { return op.To == nil && op.Key[0] == tag })
}

// diskCluster is a cluster with one shard.
type diskCluster struct {
	*cluster
	disks []*rowDisk // by node, from 0
}

var chronicle = newJournal(entity.KeepHistory(100))

func newDiskCluster(nodes int) *diskCluster {
	c := new(diskCluster)
	for range nodes {
		c.disks = append(c.disks, new(rowDisk))
	}
	return c
}

func (c *diskCluster) run(t *testing.T, test func(*diskCluster)) {
	onCluster(t, len(c.disks), func(i int) clusterd.Config {
		backend := durable.Host(durable.Config{Store: c.disks[i-1], Shards: 1, Replicas: len(c.disks)}, counters(nil))
		return nodeWith(entity.Host(backend.(entity.Backend), chronicle.with(program()...)...))
	}, func(running *cluster) {
		c.cluster = running
		test(c)
	})
}

// powerCycle restarts all nodes without their unsynced writes and their write faults.
func (c *diskCluster) powerCycle() {
	for i := range c.disks {
		c.Kill(i + 1)
	}
	advance(0)
	for i, d := range c.disks {
		d.Crash()
		d.onWrite.Store(nil)
		c.Restart(i + 1)
	}
	c.Caller = c.Node(1)
	c.awaitHealthy(1)
}

func (c *diskCluster) status(node int) durable.Status {
	s, err := durable.StatusOf(c.Node(node))
	c.must(err)
	return s
}

// finding returns the text of a node's problem, or "".
func (c *diskCluster) finding(node int, condition *health.Condition) string {
	for _, f := range health.Findings(c.Node(node).System()) {
		if f.Condition == condition {
			return f.Text
		}
	}
	return ""
}

// bulkNote is large enough for a checkpoint.
var bulkNote = strings.Repeat("x", 70<<10)

// writeBulk stores bulkNote in n accounts.
func (c *diskCluster) writeBulk(n int) {
	for i := range n {
		c.must(note.Call(c.Context(), c, fmt.Sprint("bulk", i), bulkNote))
	}
	advance(time.Second)
}

func (c *diskCluster) wantBulk(i int) {
	c.Helper()
	equal(c, fmt.Sprint("bulk", i, " is intact"), slices.Equal(c.account(fmt.Sprint("bulk", i)).Notes, []string{bulkNote}), true)
}
