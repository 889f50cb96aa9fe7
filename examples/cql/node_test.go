package main

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/store/datadir"
)

// A node in the launcher's directory would start without the rows that are there.
func TestDirOfTheLauncher(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "127.0.0.1")
	if _, err := loadHostID(own); err != nil {
		t.Fatal(err)
	}
	if _, err := loadHostID(dir); err == nil || !strings.Contains(err.Error(), own) {
		t.Errorf("got %v, want a word on its folders", err)
	}
}

// The launcher's nodes have folders that are named by their addresses. Rows elsewhere in its
// directory are not forgotten without a word.
func TestRowsThatAreNotServed(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "127.0.0.1")
	if _, err := loadHostID(own); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ dir, clients, want string }{
		{"", "127.0.0.1:9042", ""},
		{dir, "127.0.0.1:9042", ""},
		{dir, "127.0.0.11:9042", "not served: 127.0.0.1"},
		{own, "127.0.0.1:9042", "cql node -dir " + own},
	} {
		if got := unservedWarning(c.dir, nodeAddresses(c.clients)); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("-dir %s -clients %s: got %q, want %q", c.dir, c.clients, got, c.want)
		}
	}
}

// A restore makes stores, and no id. One folder too high or too low, a node would start without them.
func TestDirBesideARestore(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "1")
	rows, err := datadir.Open(filepath.Join(own, "rows"))
	if err != nil {
		t.Fatal(err)
	}
	if err := rows.Close(); err != nil {
		t.Fatal(err)
	}
	if unservedWarning(dir, nodeAddresses("127.0.0.1:9042")) == "" || unservedWarning(own, nodeAddresses("127.0.0.1:9042")) == "" {
		t.Error("the launcher does not tell of the rows")
	}
	for _, wrong := range []string{dir, filepath.Join(own, "rows")} {
		if _, err := loadHostID(wrong); err == nil {
			t.Errorf("-dir %s is in use", wrong)
		}
	}
	if _, err := loadHostID(own); err != nil {
		t.Error(err)
	}
}

func TestSameAddressTwice(t *testing.T) {
	for _, line := range []string{"-listen 127.0.0.2:9042", "-admin 127.0.0.1:9042", "-admin 127.0.0.3:7000"} {
		if _, err := parseLaunch(strings.Fields(line), io.Discard); err == nil || !strings.Contains(err.Error(), "is used by both") {
			t.Errorf("%s: got %v, want the address that two flags have", line, err)
		}
	}
	_, err := parseNode(strings.Fields("-listen 127.0.0.4:7000 -clients 127.0.0.4:7000 -seeds 127.0.0.1:7000"), io.Discard)
	if err == nil || !strings.Contains(err.Error(), "is used by both") {
		t.Errorf("a node: got %v, want the same", err)
	}
}
