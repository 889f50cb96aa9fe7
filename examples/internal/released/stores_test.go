package released

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// Virtual time starts at midnight on 1 January 2000, when the release writes its data.
var (
	upgradeTime = time.Date(2000, 1, 1, 1, 0, 0, 0, time.UTC) // this version opens the data
	downtime    = upgradeTime.Add(-time.Minute)               // no node runs
	dueTime     = upgradeTime.Add(time.Minute)                // the last timers fire and values expire
)

// TestStores restarts a cluster on the stores that a release left when all its nodes were killed.
func TestStores(t *testing.T) {
	for name, finalized := range map[string]bool{"unfinalized": false, "finalized": true} {
		t.Run(name, func(t *testing.T) {
			forEachArchive(t, name+".zip", func(t *testing.T, dir string) {
				c := &cluster{dir: dir}
				c.run(t, func() { c.writeAll(finalized) })
			}, func(t *testing.T, dir string) {
				adoptStores(t, dir)
				checkAll(t, dir, finalized)
			})
		})
	}
}

// TestSystemBackup restores the backups of a release with pandoctl, and starts a cluster on them.
func TestSystemBackup(t *testing.T) {
	proctest.Skip(t)
	forEachArchive(t, "backup.zip", recordBackups, func(t *testing.T, dir string) {
		restored := t.TempDir()
		for _, name := range storeNames {
			files, err := filepath.Glob(filepath.Join(dir, name+"-*"))
			must(t, err)
			if name == "replicated" { // every node has all of it
				files = files[:1]
			}
			run(t, build(t, "clusterd/pandoctl"), append([]string{"restore", filepath.Join(restored, "1", name)}, files...)...)
		}
		checkAll(t, restored, true)
	})
}

func recordBackups(t *testing.T, dir string) {
	c := &cluster{dir: t.TempDir()}
	c.run(t, func() {
		c.writeAll(true)
		for node := 1; node <= nodeCount; node++ {
			request := c.startAdmin(node)
			for _, name := range storeNames {
				w := request("POST /backup?store=" + name)
				equal(c.T, "status of the backup", w.Code, http.StatusOK)
				must(c.T, os.WriteFile(filepath.Join(dir, fmt.Sprint(name, "-", node)), w.Body.Bytes(), 0o600))
			}
		}
	})
}

// entityGroups are the prefixes of two equal sets of entities. The first is written before two nodes
// join, which puts it into shard snapshots. The second is only in the logs.
var entityGroups = []string{"snapshot-", "log-"}

func (c *cluster) writeAll(finalized bool) {
	c.Add()
	if finalized {
		c.finalize()
	}
	for _, group := range entityGroups {
		c.writeEntities(group)
		if finalized {
			c.writeTimersAndSends(group)
		}
		c.startNodes()
	}
	c.writeRing()
	c.writeReplicated()
	time.Sleep(10 * time.Second) // for writes in the background
}

func checkAll(t *testing.T, dir string, finalized bool) {
	c := &cluster{dir: dir, upgraded: true}
	c.run(t, func() {
		time.Sleep(time.Until(upgradeTime))
		c.startNodes()
		for _, due := range []bool{false, true} {
			for _, group := range entityGroups {
				c.checkEntities(group)
				if finalized {
					c.checkTimersAndSends(group, due)
				}
			}
			c.checkRing(due)
			c.checkReplicated()
			time.Sleep(time.Until(dueTime.Add(5 * time.Second)))
		}
		if got := c.Node(1).Finalized(); got > 2 {
			c.T.Errorf("opening the stores has finalized version %d, which prevents a rollback", got)
		}
		c.checkEntitiesAcceptWrites(finalized)
		c.checkTablesAcceptWrites()
	})
}

func (c *cluster) finalize() {
	must(c.T, c.Node(1).FinalizeUpgrade(c.T.Context()))
	time.Sleep(5 * time.Second) // until all stores have recorded it
}
