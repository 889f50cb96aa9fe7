package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
)

func TestClusterBackup(t *testing.T) {
	t.Chdir(t.TempDir())
	bank(t, []string{"1", "2", "3"}, func(c *terminal, add func(string, int64, int64)) {
		add("ada", 5, 5)
		c.ends("backup-cluster monday -dry-run", 0, "would do: back up the stored entities of 3 nodes")
		c.ends("backup-cluster monday", 0, "monday is saved and verified")
		add("ada", 1, 6)
		c.ends("backup-cluster monday", 2, "refusing to overwrite")
		c.ends("backup-cluster -", 2, "standard output")
		c.ends("verify-backup monday -o json", 0, `"content": "durable entities"`)
		c.ends("verify-backup 1", 2, "not a finished cluster backup")
		c.ends("restore monday new", 2, "refusing to overwrite")
		c.ends("restore new 1 monday", 2, "cannot be combined")
		c.ends("restore new monday -dry-run", 0, "would do: restore into new")
		c.ends("restore new monday", 0, "durable entities: new")
		if err := os.Remove(filepath.Join("monday", "pando-backup.json")); err != nil {
			c.T.Fatal(err)
		}
		c.ends("verify-backup monday", 1, "did not finish")
		c.ends("restore other monday", 1, "did not finish")
	})
	bank(t, []string{"new"}, func(_ *terminal, add func(string, int64, int64)) { add("ada", 0, 5) })
}

func TestClusterBackupChecksEachToken(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, other := range []string{"", token + "2"} {
		run(t, func(c *terminal) {
			_, err := admin.New(c.Node(c.Add()), admin.Config{Token: other, Backup: func() (admin.Copy, error) { return nil, os.ErrInvalid }})
			if err != nil {
				c.T.Fatal(err)
			}
			c.Settle()
			c.ends("backup-cluster monday", 1, "n4:1 rejected the token")
		})
	}
}

func TestBackupsWaitForSlowSnapshot(t *testing.T) {
	t.Chdir(t.TempDir())
	quiet := func(int) clusterd.Config { return clusterd.Config{Logger: slog.New(slog.DiscardHandler)} }
	runWith(t, 1, quiet, func(int) (admin.Copy, error) {
		time.Sleep(2 * responseTimeout)
		return file{strings.NewReader("all of it")}, nil
	}, func(c *terminal) {
		c.ends("backup-node one.db -dry-run", 0, "9 bytes")
		c.ends("backup-cluster monday", 0, "the store: 9 bytes")
	})
}
