package backup_test

import (
	"bytes"
	"strings"
	"syscall"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
)

// A limit on the size of files stands in for a full disk. It applies to the whole process.
func TestFullDisk(t *testing.T) {
	const limit = 2 << 20
	var stream []byte
	large := snapshots{"": text(strings.Repeat("x", limit+1))}
	runCluster(t, 1, func(int) clusterd.Config { return nodeWith() }, func(int) snapshots { return large }, func(c cluster) { stream = c.stream(1) })
	saved, err := backup.Save(t.Context(), bytes.NewReader(stream), t.TempDir(), backup.SaveOptions{})
	want(t, err, nil)

	var before syscall.Rlimit
	want(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &before), nil)
	want(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: limit, Max: before.Max}), nil)
	dir := t.TempDir()
	_, saveErr := backup.Save(t.Context(), bytes.NewReader(stream), dir, backup.SaveOptions{})
	restoreErr := saved.Restore(t.Context(), []string{dir}, backup.Options{})
	want(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &before), nil)
	want(t, saveErr, syscall.EFBIG)
	want(t, restoreErr, syscall.EFBIG)
	wantEmpty(t, dir)
}
