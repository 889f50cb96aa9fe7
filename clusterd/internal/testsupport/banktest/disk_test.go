package banktest

import (
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/store"
)

const (
	// copyRate is the bytes per second at which a replica is read for a copy.
	copyRate = ballastRowBytes
	// longestRead is how long one part of a copy can take. A stopping node cannot interrupt that read.
	longestRead = 3 * time.Second
)

// diskSet holds the disks of all nodes, and checks each write that copies or deletes a replica.
type diskSet struct {
	t *testing.T

	mu    sync.Mutex // also guards the replicas of the disks
	disks []*disk    // node i has disks[i-1]
}

// disk is a store whose views are slow.
type disk struct {
	store.Memory
	set      *diskSet
	node     int
	replicas [routineShards]storedReplica
}

// storedReplica is what a disk has of one shard.
type storedReplica struct {
	ballast map[string]bool // the keys of its ballast rows
	guarded bool            // it was complete when its node stopped
	useLog  bool            // it must not be replaced by a copy
}

func (s *diskSet) add() {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := &disk{set: s, node: len(s.disks) + 1}
	for shard := range d.replicas {
		d.replicas[shard].ballast = map[string]bool{}
	}
	s.disks = append(s.disks, d)
}

// of must be called by the goroutine that calls add.
func (s *diskSet) of(node int) *disk { return s.disks[node-1] }

// holders returns the nodes, running or not, that have a complete replica of a shard.
func (s *diskSet) holders(shard uint32) []int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.holdersLocked(shard)
}

func (s *diskSet) holdersLocked(shard uint32) (nodes []int) {
	for _, d := range s.disks {
		if d.complete(shard) {
			nodes = append(nodes, d.node)
		}
	}
	return nodes
}

// complete reports whether the disk has a replica that its node would load. The caller holds the lock.
func (d *disk) complete(shard uint32) bool {
	if len(d.replicas[shard].ballast) < ballastRows {
		return false
	}
	contents, err := layout.Open(&d.Memory)
	if err != nil {
		d.set.t.Errorf("node %d: %v", d.node, err)
		return false
	}
	return slices.ContainsFunc(contents.Stored, func(s multiraft.Stored) bool { return s.Shard == shard && s.Snapshot.Rows })
}

// guardReplicas allows the deletion of the disk's current replicas only once they have been replaced.
func (d *disk) guardReplicas() {
	d.set.mu.Lock()
	defer d.set.mu.Unlock()
	for shard := range uint32(routineShards) {
		d.replicas[shard].guarded = d.replicas[shard].guarded || d.complete(shard)
	}
}

// forbidCopies begins or ends a period in which the disk's current replicas must catch up from the log.
func (d *disk) forbidCopies(forbid bool) {
	d.set.mu.Lock()
	defer d.set.mu.Unlock()
	for shard := range uint32(routineShards) {
		d.replicas[shard].useLog = forbid && d.complete(shard)
	}
}

func (d *disk) Apply(ops []store.Op, sync bool) error {
	d.set.mu.Lock()
	defer d.set.mu.Unlock()
	if err := d.Memory.Apply(ops, sync); err != nil {
		return err
	}
	for _, op := range ops {
		d.trackBallast(op)
	}
	for shard := range uint32(routineShards) {
		d.checkDeletion(shard)
	}
	return nil
}

func (d *disk) trackBallast(op store.Op) {
	if op.Key[0] < rows.FirstTag {
		return
	}
	shard := layout.ShardOfKey(op.Key)
	r := &d.replicas[shard]
	if op.To != nil {
		maps.DeleteFunc(r.ballast, func(key string, _ bool) bool { return string(op.Key) <= key && key < string(op.To) })
	} else if len(op.Value) >= ballastRowBytes {
		if r.useLog {
			d.set.t.Errorf("%s node %d receives a copy of shard %d instead of its log", timestamp(), d.node, shard)
		}
		r.ballast[string(op.Key)], r.useLog = true, false
	}
}

func (d *disk) checkDeletion(shard uint32) {
	r := &d.replicas[shard]
	if !r.guarded || len(r.ballast) >= ballastRows {
		return
	}
	r.guarded = false
	if others := d.set.holdersLocked(shard); len(others) < replicas {
		d.set.t.Errorf("%s node %d has deleted shard %d, which is complete only on nodes %v", timestamp(), d.node, shard, others)
	}
}

func (d *disk) ViewOf(store.Store) (store.View, error) {
	view, err := store.OpenView(&d.Memory)
	return slowView{view}, err
}

type slowView struct{ store.View }

func (v slowView) Range(from, to []byte, f func(key, value []byte) error) error {
	size := 0
	err := v.View.Range(from, to, func(key, value []byte) error {
		size += len(value)
		return f(key, value)
	})
	time.Sleep(time.Duration(size) * time.Second / copyRate)
	return err
}
