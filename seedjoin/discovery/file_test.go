package discovery

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "contacts")
	f := &File{Path: path}
	if _, err := f.Discover(t.Context()); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without a file: got %v, want %v", err, os.ErrNotExist)
	}
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"lines", "a:1\nb:1\n", []string{"a:1", "b:1"}},
		{"comments and blanks", "# those\n\n  a:1  # the first\n\tb:1", []string{"a:1", "b:1"}},
		{"same size, at once", "# those\n\n  a:1  # the first\n\tc:1", []string{"a:1", "c:1"}},
		{"saved by a Windows editor", "\ufeffa:1\r\nb:1\r\n", []string{"a:1", "b:1"}},
		{"in UTF-16", "\xff\xfea\x00:\x001\x00\r\x00\n\x00", []string{"a:1"}},
		{"old line ends", "a:1\rb:1 \r", []string{"a:1", "b:1"}},
		{"empty", "", nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if err := os.WriteFile(path, []byte(tt.text), 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := f.Discover(t.Context()); err != nil || !slices.Equal(got, tt.want) {
				t.Errorf("got %q, %v, want %q", got, err, tt.want)
			}
		})
	}
	if err := os.WriteFile(path, []byte(strings.Repeat("a:1\n", maxFile)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := f.Discover(t.Context()); !errors.Is(err, ErrBadList) {
		t.Errorf("a huge file: got %v, want %v", err, ErrBadList)
	}
}

// A change is seen though the file has its old size and time, as some file systems leave it.
func TestFileIsReadEachTime(t *testing.T) {
	path, old := filepath.Join(t.TempDir(), "contacts"), time.Now().Add(-time.Hour)
	f := &File{Path: path}
	for _, want := range []string{"a:1", "b:1"} {
		if err := errors.Join(os.WriteFile(path, []byte(want), 0o600), os.Chtimes(path, old, old)); err != nil {
			t.Fatal(err)
		}
		if got, err := f.Discover(t.Context()); err != nil || !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, %v, want %s", got, err, want)
		}
	}
}

// TestOversizedFileKeepsLowestAddresses: of ten thousand contact points the lowest are taken, as from other sources.
func TestOversizedFileKeepsLowestAddresses(t *testing.T) {
	var text strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&text, "node-%05d.example.com:7000\n", i)
	}
	path := filepath.Join(t.TempDir(), "contacts")
	if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := (&File{Path: path}).Discover(t.Context())
	if err != nil || len(got) != 10_000 {
		t.Fatalf("got %d addresses, %v, want all", len(got), err)
	}
	if used, _, err := normalize(got); err != nil || len(used) != Limit {
		t.Errorf("%d are used, %v, want %d", len(used), err, Limit)
	}
}

func TestFileInUTF16NeedsItsMark(t *testing.T) {
	_, err := readAddresses(strings.NewReader("a\x00:\x001\x00"))
	if !errors.Is(err, ErrBadList) || !strings.Contains(err.Error(), "without a byte-order mark") {
		t.Errorf("got %v, want %v and the cause", err, ErrBadList)
	}
}
