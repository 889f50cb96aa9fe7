package main

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestDirOfOthers: the launcher's directory is none of a node, and the keys of other ports
// are not forgotten without a word.
func TestDirOfOthers(t *testing.T) {
	dir := t.TempDir()
	for _, port := range []string{"7001", "7002"} {
		if _, err := idIn(filepath.Join(dir, port)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := idIn(dir); err == nil || !strings.Contains(err.Error(), filepath.Join(dir, "7001")) {
		t.Errorf("a node in the launcher's directory: got %v, want a word on its folders", err)
	}
	if err := os.WriteFile(filepath.Join(dir, idFile), []byte(newID()), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := idIn(dir); err != nil {
		t.Errorf("a node that has used it before: %v", err)
	}
	for _, c := range []struct {
		clients string
		want    []string
	}{{"127.0.0.1:7002", nil}, {"127.0.0.1:9001", []string{"7001", "7002"}}} {
		if got := otherNodes(dir, []string{c.clients}); !slices.Equal(got, c.want) {
			t.Errorf("with clients at %s: got the other nodes %v, want %v", c.clients, got, c.want)
		}
	}
}

func TestSameAddressTwice(t *testing.T) {
	var out strings.Builder
	err := launchMain([]string{"-clients", "127.0.0.1:7020", "-listen", "127.0.0.1:7021"}, &out, &out)
	if err == nil || !strings.Contains(err.Error(), "127.0.0.1:7021 is used by both -clients and -listen") {
		t.Errorf("got %v, want the address that is in both", err)
	}
	_, err = parseNode([]string{"-listen", "127.0.0.1:7104", "-clients", "127.0.0.1:7104"}, &out)
	if err == nil || !strings.Contains(err.Error(), "is used by both") {
		t.Errorf("a node: got %v, want the same", err)
	}
}

// The launcher's nodes have folders of their own, so they do not serve what kv restore has made.
// The launcher says so, and the restored folder stays that of a node.
func TestLauncherInARestoredFolder(t *testing.T) {
	dir := t.TempDir()
	s, err := datadir.Open(dir)
	must(t, err)
	must(t, s.Close())
	_, err = idIn(filepath.Join(dir, "7001"))
	must(t, err)
	if got := unservedWarnings(dir, []string{"127.0.0.1:7001"}); len(got) != 1 || !strings.Contains(got[0], "kv node -dir "+dir) {
		t.Errorf("the launcher: got %q, want a word on kv node", got)
	}
	if _, err := idIn(dir); err != nil {
		t.Errorf("a node: %v", err)
	}
}

func TestLauncherInABackup(t *testing.T) {
	dir := t.TempDir()
	if got := unservedWarnings(dir, []string{"127.0.0.1:7001"}); got != nil {
		t.Errorf("an empty folder: got %q", got)
	}
	backupIn(t, dir)
	if got := unservedWarnings(dir, []string{"127.0.0.1:7001"}); len(got) != 1 || !strings.Contains(got[0], "kv restore -from "+dir) {
		t.Errorf("got %q, want a word on kv restore", got)
	}
}

// What all nodes would refuse, or one of them, is told once, and no node is started.
func TestSystemLauncherStartsNoPart(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	both := rows(t, 2)
	for want, flags := range map[string][]string{
		"is used by both -clients and -admin": {"-admin", both[1][0]},
		"is used by both -listen and -admin":  {"-admin", both[0][0]},
		"requires -level":                     {"-level", "memory", "-dir", t.TempDir()},
	} {
		p := start(t, append(flags, "-listen", both[0][0], "-clients", both[1][0])...)
		if code := p.Ends(upTime); code != 2 || !strings.Contains(p.Log.String(), want) {
			t.Errorf("%v: got code %d and %q, want 2 and %q", flags, code, p.Log.String(), want)
		}
	}
}

func TestAllMissingFlagsAreTold(t *testing.T) {
	_, err := parseNode(nil, io.Discard)
	for _, name := range []string{"-listen", "-clients", "-seeds"} {
		if err == nil || !strings.Contains(err.Error(), name+" is missing") {
			t.Errorf("got %v, want a word on %s", err, name)
		}
	}
}
