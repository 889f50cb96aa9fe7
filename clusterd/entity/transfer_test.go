package entity_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
)

// transferAccounts need three parts to be transferred.
const transferAccounts = 9

// stagesRows reports whether a batch stores a part of a transfer.
func stagesRows(ops []store.Op) bool { return putsTag(ops, coldTag) && !putsTag(ops, checkpointTag) }

// installsRows reports whether a batch ends a transfer.
func installsRows(ops []store.Op) bool {
	return putsTag(ops, checkpointTag) && !putsTag(ops, residentTag)
}

// beforeTransfer runs a test in which node 1 leads, and node 3 is down and lacks more than the log has.
func beforeTransfer(t *testing.T, test func(*diskCluster)) {
	newDiskCluster(3).run(t, func(c *diskCluster) {
		c.lead(1)
		c.writeBulk(1)
		c.Kill(3)
		c.Settle()
		advance(2 * time.Second)
		for range 4 {
			c.must(c.add("bulk0", 1))
			advance(time.Second / 2)
		}
		for i := 1; i < transferAccounts; i++ {
			c.must(note.Call(c.Context(), c, fmt.Sprint("bulk", i), bulkNote))
		}
		test(c)
	})
}

// wantTransferred checks that node 3 serves everything from one generation, also after a power loss.
func (c *diskCluster) wantTransferred() {
	c.Helper()
	c.lead(3)
	equal(c, "generations", c.disks[2].generations(), 1)
	c.wantBalance("bulk0", 4)
	c.powerCycle()
	c.lead(3)
	for i := range transferAccounts {
		c.wantBulk(i)
	}
}

func TestRestartedNodeCatchesUpFromLogOfRestartedNodes(t *testing.T) {
	newDiskCluster(3).run(t, func(c *diskCluster) {
		c.lead(1)
		c.writeBulk(4)
		generation := func() string { return string(c.disks[2].pairs(residentTag)[0].Key) }
		before := generation()
		c.Kill(3)
		for range 3 { // each is followed by a checkpoint
			c.must(c.add("bulk0", 1))
		}
		advance(time.Second)
		c.powerCycle()
		c.lead(3)
		c.wantBalance("bulk0", 3)
		equal(c, "the first key of the replica", generation(), before)
	})
}

func TestFaultsDuringTransferLoseNothing(t *testing.T) {
	longtest.OrRace(t)
	stages := []struct {
		name    string
		reached func(*rowDisk, []store.Op) bool
	}{
		{"later part", func(d *rowDisk, ops []store.Op) bool { return stagesRows(ops) && d.generations() == 2 }},
		{"installation", func(_ *rowDisk, ops []store.Op) bool { return installsRows(ops) }},
	}
	// The receiver's disk is full from a stage on, until after one of these.
	faults := []struct {
		name   string
		inject func(*diskCluster)
	}{
		{"full disk", func(*diskCluster) { advance(3 * time.Second) }},
		{"power loss", (*diskCluster).powerCycle},
		{"sender killed", func(c *diskCluster) { c.Kill(1); c.Restart(1); c.Caller = c.Node(1) }},
	}
	for _, stage := range stages[:longtest.Pick(1, len(stages))] {
		for _, fault := range faults[:longtest.Pick(1, len(faults))] {
			t.Run(stage.name+", "+fault.name, func(t *testing.T) {
				beforeTransfer(t, func(c *diskCluster) {
					var full atomic.Bool
					c.disks[0].onRead.Store(new(func(_, _ []byte) error { time.Sleep(time.Millisecond); return nil })) // one batch per part
					c.disks[2].onWrite.Store(new(func(ops []store.Op, _ bool) error {
						if stage.reached(c.disks[2], ops) || full.Load() && slices.ContainsFunc(ops, func(op store.Op) bool { return op.To == nil }) {
							full.Store(true)
							return store.ErrFull
						}
						return nil
					}))
					c.Restart(3)
					c.Eventually("the stage is reached", full.Load)
					c.disks[0].onRead.Store(nil)
					c.must(c.add("ada", 1))
					fault.inject(c)
					c.disks[2].onWrite.Store(nil)
					c.wantTransferred()
					c.wantBalance("ada", 1)
				})
			})
		}
	}
}

func TestTransferWaitsForSpaceAndReportsProgress(t *testing.T) {
	longtest.Only(t)
	beforeTransfer(t, func(c *diskCluster) {
		c.must(errOf(pad.Call(c.Context(), c, "large", 1<<20)))
		c.disks[2].capacity.Store(1 << 20)
		c.Restart(3)
		advance(3 * time.Second)
		c.Eventually("the progress is reported", func() bool {
			return c.finding(1, health.StoreReplicasBehind) == "it is sending 1 replicas to other nodes; 1 MB are left"
		})
		equal(c, "generations", c.disks[2].generations(), 1)
		c.disks[2].capacity.Store(0)
		c.Eventually("the report has ended", func() bool { return c.finding(1, health.StoreReplicasBehind) == "" })
		c.wantTransferred()
	})
}

func TestDamagedSenderLeavesTransferToAnotherReplica(t *testing.T) {
	longtest.Only(t)
	beforeTransfer(t, func(c *diskCluster) {
		c.corrupt(1)
		c.Restart(3)
		c.lead(3) // the plan names node 3, which cannot take over before another node has sent it the rows
		c.Eventually("the damage is reported", func() bool { return strings.Contains(c.finding(1, health.StoreDamaged), "checksum") })
		c.wantTransferred()
	})
}
