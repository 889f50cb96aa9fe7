package main

import (
	"context"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// want runs a command that ends with this code and says this on standard error.
func (c *terminal) want(code int, text string, line ...string) {
	c.T.Helper()
	ctx, cancel := context.WithTimeout(c.T.Context(), 5*time.Minute)
	defer cancel()
	if got, errs := c.do(ctx, io.Discard, line...); got != code || !strings.Contains(errs, text) || ctx.Err() != nil {
		c.T.Errorf("pandoctl %q: got code %d and %q, want %d and %q", line, got, errs, code, text)
	}
}

// withBackup gives f the backup of one node of a cluster, in a directory that is the test's.
func withBackup(t *testing.T, f func(c *terminal, dir, file string)) {
	t.Helper()
	dir := t.TempDir()
	bank(t, []string{dir + "/n1", dir + "/n2", dir + "/n3"}, func(c *terminal, add func(id string, n, want int64)) {
		add("a", 1, 1)
		c.Eventually("no copy is missing", func() bool {
			var out strings.Builder
			code, _ := c.do(c.T.Context(), &out, "status")
			return code == 0 && !strings.Contains(out.String(), "replicas")
		})
		file := filepath.Join(dir, "copy.db")
		c.must("backup-node", file)
		f(c, dir, file)
	})
}

func TestSecondRestoreLeavesTheFirstAlone(t *testing.T) {
	t.Parallel()
	withBackup(t, func(c *terminal, dir, file string) {
		draft := filepath.Join(dir, "new.part")
		if err := os.Mkdir(draft, 0o700); err != nil {
			c.T.Fatal(err)
		}
		c.want(2, "is another command at work?", "restore", filepath.Join(dir, "new"), file)
		if _, err := os.Stat(draft); err != nil {
			c.T.Errorf("the draft of the first restore: %v", err)
		}
	})
}

func TestRestoreTakesAnyNewFolder(t *testing.T) {
	withBackup(t, func(c *terminal, dir, file string) {
		for _, folder := range []string{dir + "/new/", dir + "/data/1"} {
			c.want(0, "", "restore", "-accept-loss", folder, file)
			if list, err := os.ReadDir(folder); len(list) == 0 {
				c.T.Errorf("%s has nothing: %v", folder, err)
			}
		}
		c.want(2, "refusing to overwrite", "backup-node", file, "-dry-run")
	})
}

// A new disk is mounted at an empty folder, which cannot be replaced.
func TestRestoreFillsAnEmptyFolder(t *testing.T) {
	t.Parallel()
	withBackup(t, func(c *terminal, dir, file string) {
		disk := filepath.Join(dir, "disk")
		if err := os.MkdirAll(filepath.Join(disk, "lost+found"), 0o700); err != nil {
			c.T.Fatal(err)
		}
		c.want(0, "", "restore", "-accept-loss", disk, file, "-dry-run")
		c.want(0, "", "restore", "-accept-loss", disk, file)
		if got, _ := filepath.Glob(filepath.Join(disk, "*")); len(got) != 3 || filepath.Base(got[1]) != "lost+found" || filepath.Base(got[2]) != "shards.db" {
			c.T.Errorf("got %q, want data.pebble, lost+found and shards.db", got)
		}
		c.want(2, "is not empty", "restore", "-accept-loss", disk, file, "-dry-run")
		c.want(2, "is not empty", "restore", "-accept-loss", disk, file)
	})
}

// A dry run fails where the command itself would, and leaves nothing behind.
func TestBackupToWhereNoFileCanBe(t *testing.T) {
	t.Chdir(t.TempDir())
	withBackup(t, func(c *terminal, dir, file string) {
		if err := os.WriteFile("busy.db.part", nil, 0o600); err != nil {
			c.T.Fatal(err)
		}
		for _, dry := range []string{"-dry-run=true", "-dry-run=false"} {
			c.want(2, "missing", "backup-node", "missing/copy.db", dry)
			c.want(2, "missing", "backup-node", "missing/", dry)
			c.want(2, "another backup may be running", "backup-node", "busy.db", dry)
			c.want(2, "standard output", "backup-node", "-", dry)
			c.want(2, "is another command at work?", "restore", "busy.db", file, dry)
			c.want(2, "standard output", "restore", "-", file, dry)
		}
		c.want(0, "", "backup-node", "copy.db", "-dry-run")
		c.want(0, "", "restore", "-accept-loss", "new/1", file, "-dry-run")
		if left, _ := filepath.Glob("*"); len(left) != 1 {
			c.T.Errorf("got files %q, want only busy.db.part", left)
		}
	})
}

// A variable that a script has not set becomes an empty word.
func TestEmptyArgumentsAreRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	run(t, func(c *terminal) {
		for _, line := range [][]string{{"leave", ""}, {"backup-node", ""}, {"loglevel", "debug", ""}, {"shutdown", "-admin", ""}, {"shutdown", "-dry-run", "-token-file", ""}} {
			c.want(2, "is empty", line...)
		}
		if err := c.Node(1).Healthy(); err != nil {
			c.T.Errorf("the node that was asked: %v", err)
		}
	})
}

// Editors on Windows mark their files, and its shell writes them in UTF-16.
func TestFilesFromWindows(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	server.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"token": token + "\n", "ca": ca} {
		text = strings.ReplaceAll(text, "\n", "\r\n")
		wide := "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00"
		if err := errors.Join(os.WriteFile(name+".marked", []byte("\ufeff"+text), 0o600), os.WriteFile(name+".wide", []byte(wide), 0o600),
			os.WriteFile(name+".unmarked", []byte(wide[2:]), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	run(t, func(c *terminal) {
		for _, form := range []string{".marked", ".wide"} {
			c.want(0, "", "loglevel", "info", "-token-file", "token"+form)
			c.want(0, "", "status", "-ca", "ca"+form)
		}
		for flag, file := range map[string]string{"-token-file": "token.unmarked", "-ca": "ca.unmarked"} {
			code, errs := c.do(c.T.Context(), io.Discard, "status", flag, file)
			if code != 2 || !strings.Contains(errs, "without a byte-order mark") || strings.Contains(errs, token) {
				c.T.Errorf("%s: got code %d and %q", flag, code, errs)
			}
		}
	})
}

func TestFileThatIsNoToken(t *testing.T) {
	file := filepath.Join(t.TempDir(), "secrets")
	if err := os.WriteFile(file, []byte(token+"\n"+token+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	run(t, func(c *terminal) {
		c.want(2, "invalid token", "finalize", "-token-file", file)
		c.want(0, "", "status", "-token-file", file)
	})
}

func TestTokenInPlaceOfItsFileIsNotPrinted(t *testing.T) {
	run(t, func(c *terminal) {
		code, errs := c.do(c.T.Context(), io.Discard, "hot", "-token-file", token)
		if code != 2 || !strings.Contains(errs, "cannot read the file") || strings.Contains(errs, token) {
			c.T.Errorf("got code %d and %q", code, errs)
		}
	})
}

// A node that is held still keeps its connections open, and sends nothing.
func TestNodeFallsSilent(t *testing.T) {
	file := filepath.Join(t.TempDir(), "copy.db")
	run(t, func(c *terminal) {
		ln, err := c.network.Listen("still:1")
		if err != nil {
			c.T.Fatal(err)
		}
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/alive":
				return
			case "/backup", "/events":
				w.Header().Set("Content-Type", "application/octet-stream")
				_, _ = io.WriteString(w, ": the beginning\n\n")
				_ = http.NewResponseController(w).Flush()
			}
			<-r.Context().Done()
		})}
		go func() { _ = server.Serve(ln) }() // until it is closed below
		defer server.Close()
		c.want(3, "has sent nothing for 30s", "backup-node", file, "-admin", "still:1")
		c.want(3, "has sent nothing for 30s", "watch", "-admin", "still:1")
		c.want(3, "may have been carried out", "finalize", "-admin", "still:1")
		if left, _ := os.ReadDir(filepath.Dir(file)); len(left) > 0 {
			c.T.Errorf("the backup has left %v", left)
		}
	})
}

// A script that goes on after leave relies on the member having handed over.
func TestLeaveThatFails(t *testing.T) {
	workers := actor.NewKind("worker", func(string) actor.Behavior[time.Duration] {
		return actor.Func(func(_ *actor.Context[time.Duration], d time.Duration) error { time.Sleep(d); return nil })()
	})
	node := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i == 3 {
			cfg.Services = []clusterd.Service{sharding.Host(workers)}
		}
		return cfg
	}
	block := func(c *terminal) {
		workers.Ref(c.Node(3).System(), "a").Tell(time.Minute)
		c.T.Cleanup(func() { time.Sleep(time.Minute) })
	}
	for _, one := range []struct {
		name, asked string
		mishap      func(c *terminal)
		code        int
		want        string
	}{
		{"killed", "n1:1", func(c *terminal) { c.Kill(3) }, 1, "n3:1 was removed before it finished leaving"},
		{"too slow", "n1:1", block, 1, "n3:1 was removed before it finished leaving"},
		{"killed and asked itself", "n3:1", func(c *terminal) { c.Kill(3) }, 3, "cannot confirm that n3:1 finished its hand-off"},
		{"taken down and asked itself", "n3:1", func(c *terminal) { c.must("down", "n3:1") }, 1, "n3:1 was removed before it finished leaving"},
	} {
		t.Run(one.name, func(t *testing.T) {
			runWith(t, 3, node, nil, func(c *terminal) {
				hold := func(ctx context.Context) error { <-ctx.Done(); return nil }
				c.Node(3).OnLeave(clusterd.BeforeLeave, "work", hold)
				c.Node(3).OnLeave(clusterd.HandedOver, "work", hold)
				c.Slow(1, 3, 10*time.Millisecond)
				c.Slow(2, 3, 10*time.Millisecond)
				done := make(chan struct{})
				time.AfterFunc(time.Second, func() { defer close(done); one.mishap(c) })
				c.want(one.code, one.want, "leave", "n3:1", "-admin", one.asked)
				<-done
			})
		})
	}
}

func TestLeaveOfAllOneByOne(t *testing.T) {
	run(t, func(c *terminal) {
		for _, address := range []string{"n1:1", "n3:1", "n2:1"} {
			c.want(0, "", "leave", address, "-admin", address)
		}
	})
}

// A path that cannot be looked at is not one that is there already.
func TestTargetThatCannotBeMade(t *testing.T) {
	withBackup(t, func(c *terminal, _, file string) {
		below := filepath.Join(file, "new")
		c.want(2, "not a directory", "backup-node", below)
		c.want(2, "not a directory", "restore", below, file)
		c.want(2, "already exists", "backup-node", file)
	})
}

// Without a quorum nothing can be handed over, and nobody removes the member that leaves.
func TestLeaveWithoutAQuorum(t *testing.T) {
	node := func(int) clusterd.Config { return clusterd.Config{Logger: slog.New(slog.DiscardHandler)} }
	runWith(t, 5, node, nil, func(c *terminal) {
		c.Kill(3)
		c.Kill(4)
		c.Kill(5)
		time.Sleep(time.Minute)
		c.want(1, "has no quorum", "leave", "n2:1", "-dry-run")
		c.want(1, "has no quorum", "leave", "n2:1")
	})
}

// Nobody removes the member once the quorum is lost, and the node that is asked lives on.
func TestQuorumIsLostDuringALeave(t *testing.T) {
	node := func(int) clusterd.Config { return clusterd.Config{Logger: slog.New(slog.DiscardHandler)} }
	for name, phase := range map[string]clusterd.Phase{"before it is leaving": clusterd.BeforeLeave, "while it is leaving": clusterd.HandedOver} {
		t.Run(name, func(t *testing.T) {
			runWith(t, 5, node, nil, func(c *terminal) {
				c.Node(2).OnLeave(phase, "work", func(context.Context) error { time.Sleep(3 * time.Second); return nil })
				done := make(chan struct{})
				time.AfterFunc(2*time.Second, func() { defer close(done); c.Kill(3); c.Kill(4); c.Kill(5) })
				c.want(1, "check for a quorum", "leave", "n2:1")
				<-done
			})
		})
	}
}

func TestMoveWithoutAQuorum(t *testing.T) {
	withBackup(t, func(c *terminal, _, _ string) {
		rows, err := durable.Table(c.Node(1))
		if err != nil {
			c.T.Fatal(err)
		}
		c.Kill(2)
		c.Kill(3)
		time.Sleep(10 * time.Second)
		c.want(1, "has no quorum", "move", "0", rows[0].Replicas[0])
	})
}

// An answer about all kinds would be taken for one about the kind that was named.
func TestKindFlagIsNeverIgnored(t *testing.T) {
	run(t, func(c *terminal) {
		c.want(1, `no member hosts entities of kind "cart"`, "slots", "-kind", "cart")
		c.want(2, "-kind is for shards and slots", "entities", "-kind", "cart")
		c.want(2, "specify one kind", "slots", "order", "-kind", "cart")
	})
}

// TestMostCopiesAreGone: an operator is not led to think that recover brings durable entities
// back, nor that their shards miss nothing.
func TestMostCopiesAreGone(t *testing.T) {
	withBackup(t, func(c *terminal, _, _ string) {
		c.Kill(2)
		c.Kill(3)
		time.Sleep(10 * time.Second)
		c.want(1, "pandoctl: n2:1: it is not responding", "status")
		if got := c.must("recover"); !strings.Contains(got, "shards that have lost a majority of their replicas have no primary") {
			c.T.Errorf("recover: got %q, want a word on shards", got)
		}
		time.Sleep(10 * time.Second)
		_, rows, _ := strings.Cut(c.must("shards"), "MOVES TO\n")
		if cells := strings.Fields(rows); cells[1] != "-" || cells[3] != "2" {
			c.T.Errorf("shards: got %q, want no primary and two missing replicas", rows)
		}
	})
}

// The address is that of another HTTP server, which answers every request with 200.
func TestServerThatIsNoAdminService(t *testing.T) {
	dir := t.TempDir()
	run(t, func(c *terminal) {
		ln, err := c.network.Listen("shop:1")
		if err != nil {
			c.T.Fatal(err)
		}
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, `{"status": "ok"}`)
		})}
		go func() { _ = server.Serve(ln) }() // until it is closed below
		defer server.Close()
		for _, line := range [][]string{{"backup-node", filepath.Join(dir, "copy.db")}, {"shutdown"}, {"status"}, {"safe-to-stop"}} {
			c.want(3, "is it an admin service", append(line, "-admin", "shop:1")...)
		}
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			c.T.Errorf("the backup has left %v", left)
		}
	})
}
