package main

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/remote/memnet"
)

const token = "0123456789abcdef"

// terminal runs pandoctl against the nodes of a cluster in memory.
type terminal struct {
	*clustertest.Kit
	network *memnet.Network
	level   slog.LevelVar
}

// file is a copy of a store.
type file struct{ *strings.Reader }

func (file) Close() error { return nil }

func run(t *testing.T, f func(k *terminal)) {
	t.Helper()
	quiet := func(int) clusterd.Config {
		return clusterd.Config{Zone: "a\x1b[2Jb", Logger: slog.New(slog.DiscardHandler)}
	}
	runWith(t, 3, quiet, func(int) (admin.Copy, error) { return file{strings.NewReader("all of it")}, nil }, f)
}

// runWith has n nodes with a configuration and a store of one's own.
func runWith(t *testing.T, n int, node func(int) clusterd.Config, backup func(i int) (admin.Copy, error), f func(k *terminal)) {
	t.Helper()
	runAdmins(t, n, node, func(i int) admin.Config {
		return admin.Config{Backup: func() (admin.Copy, error) { return backup(i) }}
	}, f)
}

// runAdmins has n nodes whose admin services have a configuration of one's own.
func runAdmins(t *testing.T, n int, node func(int) clusterd.Config, service func(int) admin.Config, f func(k *terminal)) {
	t.Helper()
	clustertest.Run(t, n, node, func(k *clustertest.Kit) {
		k.Settle()
		c := &terminal{Kit: k, network: memnet.New()}
		for i := 1; i <= n; i++ {
			k.Eventually("the node has a quorum", k.Node(i).MayAct)
			defer c.serve(i, service(i)).Close()
		}
		f(c)
	})
}

// serve starts the admin service of node i.
func (c *terminal) serve(i int, cfg admin.Config) io.Closer {
	c.T.Helper()
	cfg.Token, cfg.LogLevel = token, &c.level
	h, err := admin.New(c.Node(i), cfg)
	if err != nil {
		c.T.Fatal(err)
	}
	ln, err := c.network.Listen(c.Address(i))
	if err != nil {
		c.T.Fatal(err)
	}
	server := &http.Server{Handler: h}
	go func() { _ = server.Serve(ln) }() // until the caller closes it
	return server
}

// do runs a command line in which node 1 is asked.
func (c *terminal) do(ctx context.Context, out io.Writer, line ...string) (code int, errs string) {
	var text strings.Builder
	transport := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
		return c.network.Dial(ctx, "terminal:1", address)
	}}
	env := map[string]string{"PANDO_ADMIN": "n1:1", "PANDO_TOKEN": token}
	p := &program{out: out, errs: &text, env: func(name string) string { return env[name] }, transport: transport}
	return p.run(ctx, line), text.String()
}

func TestCommands(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "copy.db")
	wrong, empty := filepath.Join(t.TempDir(), "wrong"), filepath.Join(t.TempDir(), "empty")
	for path, text := range map[string]string{wrong: "0123456789abcdeF", empty: "\n"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run(t, func(c *terminal) {
		for _, step := range []struct {
			line string
			code int
			want string // in what is printed, to either side
		}{
			{"status", 0, "as n1:1 sees it: members 3"},
			{"status -admin http://n2:1", 0, "as n2:1 sees it"},
			{"status", 0, "a�[2Jb"},
			{"why", 0, "n1:1 is up\n  it is a full member\n  it is the leader"},
			{"why n9:1", 0, "n9:1 is not a member"},
			{"node n3:1", 0, "n3:1"},
			{"nodes", 0, "n3:1     0         0        0             healthy"},
			{"shards", 0, "no member hosts entities"},
			{"shards -kind cart", 1, `no member hosts entities of kind "cart"`},
			{"entities", 0, "KIND  NODE  ENTITIES"},
			{"slots", 0, "NODE  SLOTS  KIND"},
			{"slots cart", 1, `no member hosts entities of kind "cart"`},
			{"peers", 0, "n3:1"},
			{"peers n2:1", 0, "n3:1"},
			{"move 1 n2:1", 1, "no shards"},
			{"backup-node " + saved + " rows", 1, "a single unnamed store"},
			{"status -accept-loss", 2, "not for status"},
			{"move 1", 2, "pandoctl move SHARD ADDRESS"},
			{"restore " + saved + ".d " + saved, 2, "copy.db"},
			{"restore " + filepath.Dir(filepath.Dir(saved)) + " " + saved, 2, "refusing to overwrite"},
			{"drain n3:1 -dry-run", 0, "would do: n3:1 hands off"},
			{"leave n3:1 -dry-run", 0, "would do: n3:1 hands off"},
			{"-dry-run down n3:1", 0, "would do: n3:1 is removed"},
			{"drain n3:1 -token-file " + wrong, 1, "rejected the token"},
			{"drain n3:1 -token-file " + empty, 1, "set $PANDO_TOKEN"},
			{"drain n3:1 -token-file " + wrong + "-none", 2, "-token-file"},
			{"rebalance", 0, "are rebalanced automatically"},
			{"finalize", 0, "finalized"},
			{"recover", 1, "has a quorum"},
			{"loglevel loud", 1, "want debug"},
			{"loglevel debug n2:1", 0, "from INFO to DEBUG"},
			{"backup-node " + saved + " -dry-run", 0, "9 bytes"},
			{"backup-node " + saved, 0, "has 9 bytes"},
			{"backup-node " + saved, 2, "refusing to overwrite"},
			{"backup-node " + saved + "2 -o json", 0, `"text": "`},
			{"down n9:1", 1, "no member has the address"},
			{"leave", 2, "pandoctl leave ADDRESS"},
			{"status -o xml", 2, "text or json"},
			{"status -admin ftp://n1:1", 2, "want an address"},
			{"status -admin n9", 3, "n9:7080"},
			{"status -admin 7081", 3, "127.0.0.1:7081"},
			{"status -admin n9:1", 3, "check that the program serves the admin API"},
			{"status -admin n1:1/else", 3, "is it an admin service"},
			{"stat", 2, "try -h"},
			{"status -no", 2, "try -h"},
			{"-h", 0, "loglevel LEVEL [ADDRESS]"},
			{"help", 0, "entities and replicas are rebalanced automatically"},
			{"leave n3:1", 0, "n3:1 hands off"},
		} {
			var out strings.Builder
			code, errs := c.do(c.T.Context(), &out, strings.Fields(step.line)...)
			if code != step.code || !strings.Contains(out.String()+errs, step.want) {
				t.Errorf("pandoctl %s: got code %d, %q and %q; want %d and %q", step.line, code, out.String(), errs, step.code, step.want)
			}
			if code == 2 && strings.Count(errs, "\n") != 1 {
				t.Errorf("pandoctl %s: got %q, want one line that says what is wrong", step.line, errs)
			}
		}
		for _, m := range c.Node(1).View().Members {
			if m.Address == "n3:1" {
				t.Errorf("leave returned while %s was %s", m.Address, m.Status)
			}
		}
		if text, err := os.ReadFile(saved); string(text) != "all of it" {
			t.Errorf("the copy has %q, %v", text, err)
		}
		if c.level.Level() != slog.LevelDebug {
			t.Errorf("the log level is %s", c.level.Level())
		}
		var out strings.Builder
		var all adminapi.Cluster
		if code, errs := c.do(c.T.Context(), &out, "status", "-o", "json"); code != 0 || json.Unmarshal([]byte(out.String()), &all) != nil || all.Leader != "n1:1" {
			t.Errorf("as JSON: got %d, %s and %s", code, out.String(), errs)
		}
		if code, errs := c.do(c.T.Context(), io.Discard, "leave", "n1:1"); code != 0 { // the one that is asked
			t.Errorf("leave n1:1: got %d and %s", code, errs)
		}
		select {
		case <-c.Node(1).Done():
		default:
			t.Error("leave n1:1 returned before it had ended")
		}
	})
}

// A port that takes connections and says nothing is another program's, or the one for other
// nodes. Nobody waits for it as long as for a command.
func TestSilentPort(t *testing.T) {
	run(t, func(c *terminal) {
		ln, err := c.network.Listen("silent:1")
		if err != nil {
			t.Fatal(err)
		}
		defer ln.Close()
		began := time.Now()
		code, errs := c.do(c.T.Context(), io.Discard, "status", "-admin", "silent:1")
		if took := time.Since(began); code != 3 || took > 5*time.Second || !strings.Contains(errs, "http://silent:1 did not respond within") {
			t.Errorf("after %v: got code %d and %q", took, code, errs)
		}
	})
}

func TestWatch(t *testing.T) {
	run(t, func(c *terminal) {
		ctx, cancel := context.WithTimeout(c.T.Context(), time.Minute)
		defer cancel()
		r, w := io.Pipe()
		code := make(chan int, 1)
		go func() {
			got, _ := c.do(ctx, w, "watch")
			code <- got
			w.Close()
		}()
		c.Kill(3)
		text, err := io.ReadAll(r)
		if err != nil || !strings.Contains(string(text), "n3:1") {
			t.Errorf("got %q, %v", text, err)
		}
		if got := <-code; got != 1 {
			t.Errorf("after a time-out: got code %d", got)
		}
	})
}

func TestTop(t *testing.T) {
	run(t, func(c *terminal) {
		ctx, cancel := context.WithTimeout(c.T.Context(), 3*topInterval/2)
		defer cancel()
		var out strings.Builder
		_, errs := c.do(ctx, &out, "top")
		looks := strings.Split(strings.TrimSpace(out.String()), "\n\n")
		if len(looks) != 2 || !strings.Contains(looks[0], "n2:1  -") || strings.Contains(looks[1], "n2:1  -") {
			t.Errorf("got %q and %s", looks, errs)
		}
	})
}

// Zeros would pass for the figures of an idle node.
func TestNoFiguresOfANodeThatDoesNotAnswer(t *testing.T) {
	silent := adminapi.Overview{Nodes: []adminapi.Report{{Address: "n2:1", Reason: "it is not responding"}}}
	var out strings.Builder
	printNodes(&out, overview{Overview: silent})
	if err := printLoad(&out, silent, nil, 1); err != nil || strings.Contains(out.String(), "0") {
		t.Errorf("got %v and %s", err, &out)
	}
}

// Programs read what any command prints.
func TestEachCommandAsJSON(t *testing.T) {
	args := map[string]string{"leave": "n3:1", "drain": "n3:1", "down": "n3:1", "loglevel": "debug", "backup-node": "copy.db", "backup-cluster": "monday", "move": "0 n2:1", "restore": "folder file"}
	refused := []string{"entity", "retry", "discard", "drop-projection", "profile", "move", "restore", "verify-backup", "relocate", "adopt", "copy-to-postgres", "topics", "tables", "recover", "yield"} // in this cluster
	refused = append(refused, "cancel", "state", "replace-state", "delete", "delete-item", "clear-map", "resume-projection", "skip-event", "rebuild-projection", "reindex", "list", "dump", "purge")
	run(t, func(c *terminal) {
		for _, one := range commands() {
			ctx, cancel := context.WithTimeout(c.T.Context(), topInterval/2) // for those without an end
			var out strings.Builder
			code, errs := c.do(ctx, &out, strings.Fields(one.name+" "+args[one.name]+" -o json -dry-run")...)
			cancel()
			var v any
			err := json.NewDecoder(strings.NewReader(out.String())).Decode(&v)
			if slices.Contains(refused, one.name) != (err != nil) {
				t.Errorf("%s: got code %d, %q, %s", one.name, code, out.String(), errs)
			}
		}
	})
}

// Ctrl-C is the good end of what has no other. A command that was waited for goes on, and
// its exit code says that it was not done yet.
func TestInterrupt(t *testing.T) {
	run(t, func(c *terminal) {
		c.Node(3).OnLeave(clusterd.BeforeLeave, "work", func(context.Context) error { time.Sleep(3 * time.Second); return nil })
		for line, want := range map[string]int{"top": 0, "watch": 0, "leave n3:1": 1} {
			ctx, cancel := context.WithCancel(c.T.Context())
			stop := time.AfterFunc(time.Second, cancel)
			code, errs := c.do(ctx, io.Discard, strings.Fields(line)...)
			if stop.Stop(); code != want || want == 1 && !strings.Contains(errs, "n3:1 is still leaving") {
				t.Errorf("%s: got code %d and %q", line, code, errs)
			}
			cancel()
		}
		<-c.Node(3).Done()
	})
}

func TestSanitize(t *testing.T) {
	for text, want := range map[string]string{"a\u202eb\u2066": "a�b�", "\x1b\x7f\u009b": "���", "café 日本": "café 日本"} {
		if got := sanitize(text); got != want {
			t.Errorf("sanitize(%q) = %q, want %q", text, got, want)
		}
	}
}
