package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// A node in the launcher's directory would start without the rows that are there.
func TestDirOfTheLauncher(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "127.0.0.1")
	if _, err := idIn(own); err != nil {
		t.Fatal(err)
	}
	if _, err := idIn(dir); err == nil || !strings.Contains(err.Error(), own) {
		t.Errorf("got %v, want a word on its folders", err)
	}
}
