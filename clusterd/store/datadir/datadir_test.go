package datadir

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/wholefile"
)

const detectsCopies = runtime.GOOS == "linux"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want an error with %q", err, text)
	}
}

func put(t *testing.T, dir string, ops ...store.Op) {
	t.Helper()
	s, err := Open(dir)
	must(t, err)
	must(t, errors.Join(s.Apply(ops, true), s.Close()))
}

// newNode returns a directory with the file id, the bbolt store a and the Pebble store b.
func newNode(t *testing.T) string {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "id"), []byte("1"), 0o600))
	putOld(t, filepath.Join(dir, "a"), store.Put([]byte("name"), []byte("a")))
	put(t, filepath.Join(dir, "b"), store.Put([]byte("name"), []byte("b")))
	return dir
}

func checkNode(t *testing.T, dir string, copied bool) {
	t.Helper()
	stores, err := OpenAll(dir, "a", "b")
	must(t, err)
	defer stores.Close()
	for name, s := range stores {
		got := ""
		must(t, s.Range(nil, nil, func(k, v []byte) error { got += string(k) + "=" + string(v); return nil }))
		if got != "name="+name || s.Copied() != (copied && detectsCopies) || !storedir.Exists(filepath.Join(dir, "id")) {
			t.Fatalf("store %s: got %q and Copied %v, want its name, %v and the file id", name, got, s.Copied(), copied)
		}
	}
}

func copyOf(t *testing.T, dir string) string {
	to := t.TempDir()
	must(t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

// crashContext ends the calling goroutine at the nth call of Err. As in a crash, locks are released
// but no error handling runs.
type crashContext struct {
	context.Context
	n int
}

func (c *crashContext) Err() error {
	if c.n--; c.n == 0 {
		runtime.Goexit()
	}
	return nil
}

func crashAt(t *testing.T, n int, f func(context.Context) error) (crashed bool) {
	result := make(chan error)
	go func() {
		defer close(result)
		result <- f(&crashContext{t.Context(), n})
	}()
	err, finished := <-result
	must(t, err)
	return !finished
}

func TestOpenAll(t *testing.T) {
	dir := newNode(t)
	stores, err := OpenAll(dir, "a", "b", "new")
	must(t, err)
	defer stores.Close()
	for name, want := range map[string]storedir.Kind{"a": storedir.Pebble, "b": storedir.Pebble, "new": storedir.Pebble} {
		if got, err := storedir.KindOf(mainFile(filepath.Join(dir, name))); got != want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, want)
		}
		snap, err := stores.Snapshots()[name]()
		must(t, err)
		_, err = snap.WriteTo(io.Discard)
		must(t, errors.Join(err, snap.Close()))
	}
	for _, names := range [][]string{nil, {""}, {"x", "x"}, {"../x"}} {
		_, err := OpenAll(dir, names...)
		wantError(t, err, "name")
	}
	_, err = OpenAll(filepath.Join(dir, "a"), "x")
	wantError(t, err, "is a store itself")
}

func TestCopyStaysACopyUntilAdopted(t *testing.T) {
	dir := copyOf(t, newNode(t))
	for range 2 { // before and after the conversion
		if detectsCopies {
			wantError(t, Relocate(t.Context(), dir, t.TempDir()), "is itself a copy")
		}
		checkNode(t, dir, true)
	}
	must(t, Adopt(dir))
	checkNode(t, dir, false)
}

func isOriginal(dir string) bool {
	s, err := openCopy(dir)
	if err != nil {
		return false
	}
	defer s.Close()
	return !s.Copied()
}

func TestRelocateSurvivesCrashes(t *testing.T) {
	for n, crashed := 1, true; crashed; n++ {
		from, to := newNode(t), filepath.Join(t.TempDir(), []string{"", "new/dir"}[n%2])
		crashed = crashAt(t, n, func(ctx context.Context) error { return Relocate(ctx, from, to) })
		for _, name := range []string{"a", "b"} {
			if detectsCopies && isOriginal(filepath.Join(from, name)) && isOriginal(filepath.Join(to, name)) {
				t.Fatalf("crash %d: store %s has two originals", n, name)
			}
		}
		if staging := wholefile.Staged(to); staging != "" {
			_, err := OpenAll(to, "a", "b")
			wantError(t, err, "unfinished")
			wantError(t, Relocate(t.Context(), from, to), "delete it")
			must(t, os.RemoveAll(staging))
		}
		must(t, Relocate(t.Context(), from, to))
		checkNode(t, to, false)
		for _, name := range []string{"a", "b"} {
			_, err := Open(filepath.Join(from, name))
			wantError(t, err, "was moved")
			_, err = OpenCopy(filepath.Join(from, name))
			wantError(t, err, "was moved")
		}
	}
}

func TestRelocateRefusesWrongTargets(t *testing.T) {
	ctx, from := t.Context(), newNode(t)
	other, outdated := copyOf(t, from), copyOf(t, from)
	put(t, filepath.Join(outdated, "b"), store.Delete([]byte("name")))
	wantError(t, Relocate(ctx, from, outdated), "differs from the original")
	wantError(t, Relocate(ctx, from, filepath.Join(other, "a")), "not empty")
	wantError(t, Relocate(ctx, from, filepath.Join(from, "x")), "overlap")
	wantError(t, Relocate(ctx, t.TempDir(), t.TempDir()), "contains no store")
	if link := filepath.Join(t.TempDir(), "link"); os.Symlink(from, link) == nil {
		wantError(t, Relocate(ctx, from, link), "overlap")
	}
	checkNode(t, from, false)
	must(t, Relocate(ctx, from, t.TempDir()))
	if detectsCopies {
		wantError(t, Relocate(ctx, from, other), "moved to another directory")
	}
}

func TestRunningNodeIsRefused(t *testing.T) {
	for _, name := range []string{"a", "b"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := newNode(t)
			s, err := Open(filepath.Join(dir, name))
			must(t, err)
			defer s.Close()
			wantError(t, Adopt(dir), store.ErrLocked.Error())
			wantError(t, Relocate(t.Context(), dir, t.TempDir()), store.ErrLocked.Error())
		})
	}
}

func TestOpenRefusesTheParentOfAStore(t *testing.T) {
	dir := t.TempDir()
	stores, err := OpenAll(dir, "entities")
	if err != nil {
		t.Fatal(err)
	}
	defer stores.Close()
	if _, err := Open(dir); err == nil || !strings.Contains(err.Error(), "entities") {
		t.Errorf("got %v, want an error that names the store", err)
	}
}
