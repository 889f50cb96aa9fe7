package entity_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities"
)

func TestUnreadableEntityDelaysOnlyItsOwnTimer(t *testing.T) {
	newDiskCluster(1).run(t, func(c *diskCluster) {
		c.do("bulk0", func(t *turn) { add.After(t, "first", 20*time.Second, 1) })
		c.do("bob", func(t *turn) { add.After(t, "second", 25*time.Second, 1) })
		c.writeBulk(1)
		c.disks[0].onRead.Store(new(func(key, value []byte) error {
			if key[0] == coldTag && bytes.Contains(value, []byte(bulkNote)) {
				return errBroken
			}
			return nil
		}))
		c.powerCycle()
		advance(30 * time.Second)
		state := c.Node(1).ServiceHandle().Attachment("durable").(entities.Backend).State(0)
		equal(c, "timers during the fault", state.TimerCount(), 1) // a call would load the entity
		c.disks[0].onRead.Store(nil)
		advance(2 * time.Second)
		equal(c, "timers after the fault", state.TimerCount(), 0)
		c.wantBalance("bulk0", 1)
		c.wantBalance("bob", 1)
	})
}
