package main

import (
	"bytes"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/ring"
)

// A ring serves its data after its directories have been through every offline command.
func TestDirectoryCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	offline := func(line string, code int, want string) {
		t.Helper()
		var out strings.Builder
		p := &program{out: &out, errs: &out, env: func(string) string { return "" }, transport: new(http.Transport)}
		if got := p.run(t.Context(), strings.Fields(line)); got != code || !strings.Contains(out.String(), want) {
			t.Fatalf("%s: got %d and %q, want %d and %q", line, got, &out, code, want)
		}
	}
	numbers := ring.NewTable[*wrapperspb.Int64Value]("numbers")
	database(t, "old", func(c *terminal) {
		if err := numbers.At(c.Node(1)).Put(c.T.Context(), "n", wrapperspb.Int64(7)); err != nil {
			c.T.Fatal(err)
		}
		c.ends("relocate old new", 1, "in use by another process")
		c.ends("backup-node r1 rows", 0, "r1")
		c.ends("backup-node r2 rows -admin n2:1", 0, "r2")
	})
	offline("relocate missing new", 2, "missing")
	offline("relocate old new -dry-run", 0, "move old")
	offline("restore restored/rows1,restored/rows2 r1 r2", 0, "complete")
	offline("relocate restored moved", 0, "moved restored")
	offline("adopt restored -accept-loss", 1, "the store was moved")
	if err := os.CopyFS("copied", os.DirFS("moved")); err != nil {
		t.Fatal(err)
	}
	offline("adopt copied", 1, "confirm with -accept-loss")
	offline("adopt copied -accept-loss", 0, "as original")
	for _, dir := range []string{"moved", "copied"} {
		database(t, dir, func(c *terminal) {
			if got, _, err := numbers.At(c.Node(2)).Get(c.T.Context(), "n"); got.GetValue() != 7 {
				c.T.Errorf("%s: got %v, %v, want 7", dir, got, err)
			}
		})
	}
}

type memorySnapshot struct{ *bytes.Reader }

func (memorySnapshot) Close() error { return nil }

// A large Pebble store takes minutes to compute the size of its backup.
func TestBackupWaitsForSlowSnapshot(t *testing.T) {
	t.Chdir(t.TempDir())
	runAdmins(t, 1, func(int) clusterd.Config { return clusterd.Config{} }, func(int) admin.Config {
		return admin.Config{Backup: func() (admin.Copy, error) {
			time.Sleep(3 * responseTimeout)
			return memorySnapshot{bytes.NewReader([]byte("data"))}, nil
		}}
	}, func(c *terminal) { c.ends("backup-node file", 0, "4 bytes") })
}
