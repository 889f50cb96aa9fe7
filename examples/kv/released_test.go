package main

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemReleasedData opens directories that kv node of release 0c22e17 has written:
// one was stopped in order, the other was killed. Each key is there with its type, what
// was deleted or has expired is not, and the node keeps its id. The same holds when the node is killed
// after its first start, which converts the store.
func TestSystemReleasedData(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	for _, name := range []string{"stopped", "killed", "killed, restarted"} {
		t.Run(name, func(t *testing.T) {
			name, restarts := strings.CutSuffix(name, ", restarted")
			dir := t.TempDir()
			unpack(t, filepath.Join("testdata", "released", name+".tgz"), dir)
			id, err := os.ReadFile(filepath.Join(dir, "id"))
			if err != nil {
				t.Fatal(err)
			}
			g := newTestCluster(t, 2, "quorum", "-fast", "-replicas", "1", "-dir", dir)
			g.start(0)
			g.checked(upTime, 0)
			if restarts {
				g.kill(0)
				g.start(0)
				g.checked(upTime, 0)
			}
			for _, c := range []struct{ command, want string }{
				{"get text", "zürich"},
				{"get count", "42"},
				{"get late", "v"},
				{"get brief", ""},
				{"get gone", ""},
				{"lrange list 0 -1", "z\na\nb\nc"},
				{"hget hash f1", "v1"},
				{"hget hash f2", "v2"},
				{"hlen hash", "2"},
				{"scard set", "3"},
				{"sismember set y", "1"},
				{"incr count", "43"},
				{"cluster myid", string(id[:40])},
			} {
				if got := g.cli(0, strings.Fields(c.command)...); got != c.want {
					t.Errorf("%s: got %q, want %q", c.command, got, c.want)
				}
			}
			for i := 1; i <= 20; i++ {
				if got, want := g.cli(0, "get", fmt.Sprint("key", i)), fmt.Sprint("value", i); got != want {
					t.Errorf("key%d: got %q, want %q", i, got, want)
				}
			}
			if got := g.cli(0, "ttl", "late"); len(got) < 9 {
				t.Errorf("late expires in %s s, want more than a hundred years", got)
			}
			if got := g.cli(0, "dbsize"); got != "26" {
				t.Errorf("got %s keys, want 26", got)
			}
		})
	}
}

// unpack writes the files of an archive.
func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(r)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, filepath.Base(h.Name)), b, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
