package entity_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
)

// bulkAccounts need more than one batch to be converted.
const bulkAccounts = 9

// beforeConversion runs a test on upgraded nodes that store each sort of record at protocol version 3.
func beforeConversion(t *testing.T, nodes int, test func(*diskCluster)) {
	c := newDiskCluster(nodes)
	c.protocol = typed.Protocol
	c.run(t, func(c *diskCluster) {
		c.must(c.add("ada", 5, entity.Key("k")))
		c.do("ada", func(t *turn) { add.After(t, "later", time.Hour, 1) })
		chronicle.write(&c.user, "ada", "a", "b")
		c.must(errOf(c.askOnce("ada", "first", "add")))
		c.writeBulk(bulkAccounts)
		c.protocol = 0
		c.powerCycle()
		for _, d := range c.disks {
			equal(c, "generations before finalizing", d.generations(), 0)
		}
		test(c)
	})
}

func (c *diskCluster) finalize() { c.must(c.Node(1).FinalizeUpgrade(c.Context())) }

// wantConverted waits until all disks hold only rows, and checks the records of beforeConversion.
func (c *diskCluster) wantConverted() {
	c.Helper()
	for i, d := range c.disks {
		c.Eventually(fmt.Sprint("node ", i+1, " is converted"), func() bool {
			return c.status(i+1).Unconverted == 0 && d.generations() == 1 && len(d.pairs(snapshotTag)) == 0
		})
	}
	c.must(c.add("ada", 5, entity.Key("k")))
	c.wantBalance("ada", 5)
	equal(c, "timers", c.Node(1).ServiceHandle().Attachment("durable").(entities.Backend).State(0).TimerCount(), 1)
	chronicle.wantHistory(&c.user, "ada", "a b")
	count, err := c.askOnce("ada", "second", "add")
	equal(c, "the durable counter", fmt.Sprint(count, err), "2<nil>")
	for i := range bulkAccounts {
		c.wantBulk(i)
	}
}

// The test records a node's batches while it converts, serves and writes checkpoints. Then it starts a node on
// each prefix of them, which is what a kill or a power loss can leave.
func TestCrashAfterEachBatchOfConversion(t *testing.T) {
	longtest.OrRace(t)
	type batch struct {
		ops   []store.Op
		sync  bool
		acked int // calls before this batch
	}
	var batches registry[batch]
	var acked atomic.Int64
	var before []store.Op
	beforeConversion(t, 1, func(c *diskCluster) {
		advance(2 * time.Second)
		for tag := range byte(coldTag) {
			before = append(before, c.disks[0].pairs(tag)...)
		}
		c.disks[0].onWrite.Store(new(func(ops []store.Op, sync bool) error {
			time.Sleep(20 * time.Millisecond) // lets calls come between the batches
			batches.add(batch{ops, sync, int(acked.Load())})
			return nil
		}))
		c.finalize()
		for i := range 6 {
			c.do("bob", func(t *turn) { t.State.Balance++; t.State.Notes = []string{bulkNote[:i%2*len(bulkNote)]} })
			acked.Add(1)
		}
		advance(time.Second)
		equal(c, "parts of snapshots at the end", len(c.disks[0].pairs(snapshotTag)), 0)
	})
	all := append(batches.all, batch{sync: true, acked: int(acked.Load())})
	for n := 1; n < len(all); n += longtest.Pick(4, 1) {
		c := newDiskCluster(1)
		for _, b := range append([]batch{{ops: before}}, all[:n]...) {
			equal(t, "error", c.disks[0].Apply(b.ops, true), nil)
		}
		// The power may have failed at any time before the next sync.
		want := all[n+slices.IndexFunc(all[n:], func(b batch) bool { return b.sync })].acked
		c.run(t, func(c *diskCluster) {
			c.finalize()
			c.wantConverted()
			if got := c.account("bob").Balance; got < want || got > want+1 {
				c.Errorf("after batch %d: got %d calls, want the %d acknowledged ones and at most one more", n, got, want)
			}
		})
	}
}

func TestFullDiskAtEachStageOfConversion(t *testing.T) {
	longtest.Only(t)
	for _, stage := range []struct {
		name string
		// The disk is full from the nth batch that writes a key with the tag.
		tag byte
		nth int32
	}{
		{"protocol marker", 'm', 1}, {"log entry", logTag, 1}, {"first rows", coldTag, 1}, {"last rows", coldTag, 2},
		{"switch", checkpointTag, 1}, {"later checkpoint", checkpointTag, 2},
	} {
		for _, crash := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, crash %t", stage.name, crash), func(t *testing.T) {
				beforeConversion(t, 3, func(c *diskCluster) {
					advance(2 * time.Second)
					var seen [2]atomic.Int32 // by a majority of the disks
					for i := range seen {
						c.disks[i].onWrite.Store(new(func(ops []store.Op, _ bool) error {
							if putsTag(ops, stage.tag) {
								seen[i].Add(1)
							}
							if seen[i].Load() >= stage.nth && slices.ContainsFunc(ops, func(op store.Op) bool { return op.To == nil }) {
								return store.ErrFull
							}
							return nil
						}))
					}
					c.finalize()
					write, acked := script(func(t *turn) error { t.State.Balance++; t.State.Notes = []string{bulkNote}; return nil }), 0
					for advance(time.Second); run.Call(c.within(2*time.Second), c, "bob", write) == nil; acked++ {
						if acked > 10 {
							c.Fatal("the disks have not reached the stage")
						}
					}
					if crash {
						c.powerCycle()
						c.finalize()
					}
					for _, d := range c.disks {
						d.onWrite.Store(nil)
					}
					advance(3 * time.Second) // the longest pause between two attempts to write
					c.wantConverted()
					if got := c.account("bob").Balance; got < acked || got > acked+1 {
						c.Errorf("got %d calls, want the %d acknowledged ones and at most one more", got, acked)
					}
				})
			})
		}
	}
}

func TestConversionWaitsForSpaceAndServesMeanwhile(t *testing.T) {
	beforeConversion(t, 1, func(c *diskCluster) {
		disk := c.disks[0]
		disk.capacity.Store(int64(disk.Size() + bulkAccounts*len(bulkNote)))
		advance(2 * time.Second)
		c.finalize()
		advance(2 * time.Second)
		c.must(c.add("bob", 1))
		equal(c, "generations", disk.generations(), 0)
		equal(c, "progress", c.finding(1, health.StoreConverting), "it has converted 0 of 1 replicas to the new storage format; 1 MB are left")

		// The space that the disk now reports ends in the middle of the rows.
		var refused atomic.Bool
		disk.onWrite.Store(new(func(ops []store.Op, _ bool) error {
			if putsTag(ops, coldTag) && disk.generations() > 0 {
				refused.Store(true)
				return store.ErrFull
			}
			return nil
		}))
		disk.capacity.Store(0)
		c.Eventually("the incomplete rows are deleted", func() bool { return refused.Load() && disk.generations() == 0 })
		c.must(c.add("bob", 1))
		c.wantBulk(0)
		equal(c, "unconverted replicas", c.status(1).Unconverted, 1)

		disk.onWrite.Store(nil)
		c.wantConverted()
		equal(c, "progress at the end", c.finding(1, health.StoreConverting), "")
		c.powerCycle()
		c.wantBalance("bob", 2)
	})
}

func TestNodeThatMissedConversionCatchesUp(t *testing.T) {
	longtest.OrRace(t)
	for name, writes := range map[string]int{"from the log": 1, "by transfer": 2 * bulkAccounts} {
		t.Run(name, func(t *testing.T) {
			beforeConversion(t, 3, func(c *diskCluster) {
				c.Kill(3)
				c.Settle()
				c.finalize()
				advance(time.Second)
				for range writes {
					c.do("bob", func(t *turn) { t.State.Balance++; t.State.Notes = []string{bulkNote} })
				}
				c.Restart(3)
				c.lead(3)
				c.wantConverted()
				c.wantBalance("bob", writes)
			})
		})
	}
}
