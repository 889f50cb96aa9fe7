package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/remote/wholefile"
)

// backupIn makes a folder with a file such as kv backup writes.
func backupIn(t *testing.T, folder string) {
	t.Helper()
	s, err := datadir.Open(t.TempDir())
	must(t, err)
	defer s.Close()
	snap, err := s.Snapshot()
	must(t, err)
	defer snap.Close()
	must(t, os.MkdirAll(folder, 0o700))
	file, err := os.Create(filepath.Join(folder, newID()+copySuffix))
	must(t, err)
	defer file.Close()
	_, err = snap.WriteTo(file)
	must(t, err)
}

func TestFolderNameIsNoPattern(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "monday[1]")
	backupIn(t, dir)
	files := backupFiles([]string{dir})
	if len(files) != 1 {
		t.Fatalf("got %q, want one file", files)
	}
	file, err := datadir.OpenCopy(files[0])
	must(t, err)
	must(t, file.Close())
	_, err = idIn(filepath.Join(dir, "7001"))
	must(t, err)
	if got := nodesIn(dir); len(got) != 1 {
		t.Errorf("got the nodes %v, want 7001", got)
	}
}

// A node in the folder of a backup would have no keys, and its store would spoil the backup.
func TestBackupIsNoDirOfANode(t *testing.T) {
	dir := t.TempDir()
	backupIn(t, dir)
	_, err := idIn(dir)
	if list, _ := os.ReadDir(dir); err == nil || !strings.Contains(err.Error(), "kv restore -from") || len(list) != 1 {
		t.Errorf("got %v and %v, want a word on kv restore and no new file", err, list)
	}
}

// A node that starts before its restore has ended would have no keys, and would be in its way.
func TestUnfinishedRestoreIsNoDirOfANode(t *testing.T) {
	dir := t.TempDir()
	staging, err := wholefile.StageDir(dir)
	must(t, err)
	s, err := datadir.Open(staging)
	must(t, err)
	must(t, s.Close())
	if _, err := idIn(dir); err == nil || !strings.Contains(err.Error(), "is unfinished") {
		t.Errorf("got %v, want a word on the restore", err)
	}
	must(t, wholefile.CommitDir(staging, dir))
}

// Only commas stand between folders: a blank belongs to the name.
func TestFoldersWithBlanks(t *testing.T) {
	for list, want := range map[string][]string{"": nil, "My Backups/monday": {"My Backups/monday"}, "a, b c,": {"a", "b c"}} {
		if got := foldersOf(list); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

// Ctrl-C ends a backup at once, also while a node that is held still does not answer.
func TestBackupIsInterrupted(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer ln.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		if conn, err := ln.Accept(); err == nil {
			defer conn.Close()
			_, _ = conn.Read(make([]byte, 1))
			cancel()
			_, _ = io.Copy(io.Discard, conn)
		}
	}()
	began := time.Now()
	err = backUp(ctx, &credentials{}, ln.Addr().String(), t.TempDir(), io.Discard)
	if took := time.Since(began); err == nil || !strings.Contains(err.Error(), "interrupted") || took >= backupIdleTimeout {
		t.Errorf("got %v after %v", err, took)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A command that is pasted into a shell has the folder as one word.
func TestHintQuotesTheFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, want := range map[string]string{"monday-1.old": "monday-1.old", "last week": "'last week'", "ada's": `'ada'\''s'`} {
		must(t, os.Mkdir(name, 0o700))
		must(t, os.WriteFile(filepath.Join(name, newID()+copySuffix), nil, 0o600))
		if _, err := idIn(name); err == nil || !strings.Contains(err.Error(), "kv restore -from "+want+" -to") {
			t.Errorf("got %v, want a command with %s", err, want)
		}
	}
}

// intruder puts a file into a folder when it is told of progress.
type intruder string

func (folder intruder) Write(b []byte) (int, error) {
	return len(b), os.WriteFile(filepath.Join(string(folder), "other"), nil, 0o600)
}

// TestRestoreKeepsWhatIsComplete: the error names a folder that the operator can move by hand.
func TestRestoreKeepsWhatIsComplete(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	unpack(t, filepath.Join("testdata", "released", "stopped.tgz"), from)
	err := restoreMain([]string{"-from", from, "-to", to}, io.Discard, intruder(to))
	if err == nil {
		t.Fatal("a folder was filled that is not empty")
	}
	draft, _, _ := strings.Cut(err.Error(), " is written")
	if files, _ := os.ReadDir(draft); len(files) == 0 {
		t.Errorf("nothing is left of the draft: %v", err)
	}
}

// nodeWith answers the requests for the copies of single nodes, like a node with this file and these peers.
func nodeWith(t *testing.T, file []byte, others ...string) (address string) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { ln.Close() })
	var nodes []byte
	for i, address := range append(others, ln.Addr().String()) {
		nodes = fmt.Appendf(nodes, "%d %s master\n", i, address)
	}
	go func() {
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			in, word := bufio.NewScanner(conn), ""
			for word != "NODES" && word != "BACKUP" && in.Scan() {
				word = in.Text()
			}
			reply := map[string][]byte{"NODES": nodes, "BACKUP": file}[word]
			fmt.Fprintf(conn, "\n\n$%d\r\n%s\r\n", len(reply), reply) // after two keepalives
			conn.Close()
		}
	}()
	return ln.Addr().String()
}

// fileOf is what the node with this folder sends for a backup.
func fileOf(t *testing.T, folder string) []byte {
	t.Helper()
	s, err := datadir.Open(folder)
	must(t, err)
	defer s.Close()
	snap, err := s.Snapshot()
	must(t, err)
	defer snap.Close()
	var file bytes.Buffer
	_, err = snap.WriteTo(&file)
	must(t, err)
	return file.Bytes()
}

// A node that has got no shards yet makes no backup, and does not spoil that of the others.
func TestBackupOfANewNode(t *testing.T) {
	fresh, old := nodeWith(t, fileOf(t, t.TempDir())), t.TempDir()
	if err := saveNodes(t.Context(), &credentials{}, fresh, t.TempDir(), io.Discard); err == nil || !strings.Contains(err.Error(), "never joined a cluster") {
		t.Errorf("alone: got %v, want that it has no data", err)
	}
	unpack(t, filepath.Join("testdata", "released", "stopped.tgz"), old)
	saved := t.TempDir()
	if err := saveNodes(t.Context(), &credentials{}, nodeWith(t, fileOf(t, old), fresh), saved, io.Discard); err != nil {
		t.Fatalf("beside a node with data: %v", err)
	}
	must(t, restoreMain([]string{"-from", saved, "-to", t.TempDir()}, io.Discard, io.Discard))
}
