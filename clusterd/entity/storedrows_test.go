package entity_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// corrupt changes a bit in the stored state of the first bulk account.
func (c *diskCluster) corrupt(node int) {
	rows := c.disks[node-1].pairs(coldTag)
	row := rows[slices.IndexFunc(rows, func(op store.Op) bool { return bytes.Contains(op.Key, []byte("bulk0")) })]
	row.Value[len(row.Value)/2] ^= 1
	c.must(c.disks[node-1].Apply([]store.Op{row}, true))
}

// lead moves the shard to a node, which begins with an empty cache unless it leads already.
func (c *diskCluster) lead(node int) {
	c.Eventually(fmt.Sprint("node ", node, " leads"), func() bool {
		return durable.Transfer(c.within(time.Second), c.Node(1), 0, c.Address(node)) == nil
	})
}

func TestDamagedRowIsServedByAnotherReplica(t *testing.T) {
	newDiskCluster(3).run(t, func(c *diskCluster) {
		c.lead(1)
		c.writeBulk(2)
		c.corrupt(3)
		c.lead(3)
		c.wantBulk(0)
		equal(c, "the damage is reported", strings.Contains(c.finding(3, health.StoreDamaged), "checksum"), true)
		advance(3 * time.Second)
		equal(c, "the damaged node leads", c.primaryOf("bulk0") == 3, false)

		c.Kill(3)
		c.disks[2] = new(rowDisk)
		c.Restart(3)
		c.Eventually("the new directory is filled", func() bool { return c.disks[2].generations() == 1 })
		c.lead(3)
		c.wantBulk(0)
		equal(c, "damage in the new directory", c.finding(3, health.StoreDamaged), "")
	})
}

func TestDamagedRowOfOnlyReplicaFailsOnlyItsEntity(t *testing.T) {
	newDiskCluster(1).run(t, func(c *diskCluster) {
		c.writeBulk(2)
		c.corrupt(1)
		c.powerCycle()
		equal(c, "damage found by the start", c.finding(1, health.StoreDamaged), "")
		advance(time.Minute + time.Second)
		equal(c, "the scrubber has found it", c.finding(1, health.StoreDamaged) != "", true)
		c.want(errOf(get.Call(c.soon(), c, "bulk0", none{})), retryable, "damaged")
		c.want(errOf(add.Call(c.soon(), c, "bulk0", 1)), retryable, "damaged")
		c.wantBulk(1)
	})
}

func TestScrubberFindsLostRow(t *testing.T) {
	newDiskCluster(1).run(t, func(c *diskCluster) {
		c.writeBulk(2)
		c.must(c.disks[0].Apply([]store.Op{store.Delete(c.disks[0].pairs(coldTag)[0].Key)}, true))
		advance(time.Minute + time.Second)
		equal(c, "the loss is reported", strings.Contains(c.finding(1, health.StoreDamaged), "a row is missing"), true)
	})
}

func TestHangingReadIsServedByAnotherReplica(t *testing.T) {
	newDiskCluster(3).run(t, func(c *diskCluster) {
		c.lead(1)
		c.writeBulk(2)
		c.lead(3)
		repaired := make(chan struct{})
		defer close(repaired)
		c.disks[2].onRead.Store(new(func(key, _ []byte) error {
			if key[0] == coldTag {
				<-repaired
			}
			return nil
		}))
		c.must(errOf(get.Call(c.within(20*time.Second), c, "bulk0", none{})))
		equal(c, "the fault is reported", c.status(3).StoreFault != nil, true)
	})
}

func TestReadErrorIsReportedUntilItHasPassed(t *testing.T) {
	newDiskCluster(1).run(t, func(c *diskCluster) {
		c.writeBulk(1)
		c.powerCycle()
		c.disks[0].onRead.Store(new(func(_, _ []byte) error { return errBroken }))
		c.want(errOf(get.Call(c.soon(), c, "bulk0", none{})), retryable, "broken")
		equal(c, "the fault is reported", errors.Is(c.status(1).StoreFault, errBroken), true)
		c.disks[0].onRead.Store(nil)
		c.wantBulk(0)
		advance(2 * time.Minute)
		equal(c, "the fault", c.status(1).StoreFault, nil)
		equal(c, "damage", c.finding(1, health.StoreDamaged), "")
	})
}

func TestStartReadsNeitherEntitiesNorRetainedLog(t *testing.T) {
	newDiskCluster(3).run(t, func(c *diskCluster) {
		c.lead(1)
		c.writeBulk(4)
		c.Kill(3)
		for range 2 {
			c.must(c.add("bulk0", 1))
		}
		advance(time.Second)
		c.Kill(2)
		disk := c.disks[1]
		retained := slices.DeleteFunc(disk.pairs(logTag), func(op store.Op) bool { return len(op.Value) < len(bulkNote) })
		equal(c, "the log is retained", len(retained) >= 2, true)
		stray := disk.pairs(coldTag)[0]
		stray.Key[12]++ // the next generation, as an interrupted transfer leaves it
		c.must(disk.Apply([]store.Op{stray}, true))
		var read atomic.Int64
		disk.onRead.Store(new(func(_, value []byte) error { read.Add(int64(len(value))); return nil }))
		c.Restart(2)
		c.Eventually("the stray generation is deleted", func() bool { return disk.generations() == 1 })
		if got := read.Load(); got >= int64(len(bulkNote)) {
			c.Errorf("the start has read %d bytes, want less than one entity", got)
		}
	})
}

func TestErasedHistoriesFreeFullDisk(t *testing.T) {
	c := newDiskCluster(1)
	c.disks[0].Limit = 2 << 20
	c.run(t, func(c *diskCluster) {
		var err error
		warned := false
		for i := 0; err == nil && i < 200; i++ {
			err = chronicle.tryWrite(&c.user, fmt.Sprint(i%2), bulkNote[:20<<10])
			warned = warned || c.status(1).NearlyFull
			advance(0)
		}
		equal(c, fmt.Sprint("ErrDiskFull matches ", err), errors.Is(err, clusterd.ErrDiskFull), true)
		equal(c, "there was a warning first", warned, true)
		for i := range 2 {
			c.must(chronicle.kind.EraseHistory(c.Context(), c, fmt.Sprint(i)))
		}
		c.Eventually("the space is back", func() bool { return c.disks[0].Size() < 100<<10 && !c.status(1).Full })
		chronicle.write(&c.user, "0", "a")
		chronicle.wantHistory(&c.user, "0", "a")
	})
}
