package released

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// The files lagging-v1.zip (bbolt) and lagging-v3.zip (Pebble, with typed entities) hold the stores of clusters
// that never reached rowsProtocol. They have the data of writeAll, except that node 3 was killed before the group
// "log-". The other nodes then filled the notes "missed0" to "missed15", which made them compact their logs. So
// node 3 cannot catch up from a log, and must receive the rows of each shard.
const (
	laggingRelease = "510fe830"
	missedNotes    = 16
	missedLength   = 24000
)

// forEachLagging runs a test for each of those clusters. No node has started, and the stores are as unpacked.
func forEachLagging(t *testing.T, test func(*testing.T, *cluster)) {
	if *recording != "" {
		t.Skip("only release", laggingRelease, "has these stores")
	}
	for _, protocol := range []int{1, 3} {
		t.Run(fmt.Sprint("v", protocol), func(t *testing.T) {
			if protocol == 1 {
				proctest.LongOnly(t)
			}
			c := &cluster{dir: unpack(t, laggingRelease, fmt.Sprintf("lagging-v%d.zip", protocol)), protocol: protocol}
			if protocol == 3 {
				c.typed = upgradedAppWith(features{})
			}
			test(t, c)
		})
	}
}

// TestLaggingReplicaCatchesUp starts all nodes. Afterwards, the node that lagged can replace another in a quorum.
func TestLaggingReplicaCatchesUp(t *testing.T) {
	forEachLagging(t, func(t *testing.T, c *cluster) {
		adoptStores(t, c.dir)
		c.run(t, func() {
			c.checkData()
			c.checkMissed()
			c.Kill(2)
			time.Sleep(5 * time.Second) // for elections, but not for the node's removal
			c.execute(notes, "missed0", "append ")
			c.checkMissed()
		})
	})
}

// TestLaggingReplicaAwaitsThirdNode starts one current node and the one that lags. They cannot convert the shards,
// so they refuse all messages until the third node starts.
func TestLaggingReplicaAwaitsThirdNode(t *testing.T) {
	forEachLagging(t, func(t *testing.T, c *cluster) {
		for _, names := range [][2]string{{"2", "late"}, {"3", "2"}, {"late", "3"}} { // nodes start in the order of their numbers
			must(t, os.Rename(filepath.Join(c.dir, names[0]), filepath.Join(c.dir, names[1])))
		}
		adoptStores(t, c.dir)
		c.run(t, func() {
			time.Sleep(time.Until(upgradeTime.Add(-45 * time.Second)))
			c.Begin()
			c.Begin()
			time.Sleep(20 * time.Second)
			var writes sync.WaitGroup
			for i := range missedNotes {
				writes.Go(func() {
					if _, err := c.ask(notes, fmt.Sprint("missed", i), "append x"); !errors.Is(err, durable.ErrNoPrimary) {
						c.T.Errorf("write to missed%d: got %v, want ErrNoPrimary", i, err)
					}
				})
			}
			writes.Wait()
			c.checkData()
			c.checkMissed()
		})
	})
}

// TestLaggingReplicaRestored restores the cluster from the directories of one current node and the one that lags.
func TestLaggingReplicaRestored(t *testing.T) {
	forEachLagging(t, func(t *testing.T, c *cluster) {
		c.dir = restoreNodes(t, c.dir, "3", "1")
		c.run(t, func() {
			c.checkData()
			c.checkMissed()
		})
	})
}

// restoreNodes restores the stores of some nodes below dir into node 1 of a new directory, which it returns.
func restoreNodes(t *testing.T, dir string, nodes ...string) string {
	restored := t.TempDir()
	for _, name := range storeNames {
		var dirs []string
		for _, node := range nodes {
			dirs = append(dirs, filepath.Join(dir, node, name))
		}
		if name == "replicated" { // every current node has all of it
			dirs = dirs[len(dirs)-1:]
		}
		set, err := backup.Open(t.Context(), dirs, nil)
		must(t, err)
		must(t, set.Restore(t.Context(), []string{filepath.Join(restored, "1", name)}, backup.Options{}))
		must(t, set.Close())
	}
	return restored
}

// checkMissed reads the notes that were written while node 3 was down.
func (c *cluster) checkMissed() {
	for i := range missedNotes {
		got, err := c.ask(notes, fmt.Sprint("missed", i), "read")
		must(c.T, err)
		equal(c.T, fmt.Sprint("letters of missed", i), strings.Count(got.Value, "x"), missedLength)
	}
}
