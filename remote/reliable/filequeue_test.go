package reliable_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/pando-go/pando/remote/reliable"
	"github.com/pando-go/pando/remote/reliable/queuetest"
)

func TestFileQueue(t *testing.T) {
	queuetest.Run(t, func(t *testing.T) func() reliable.Queue {
		path := filepath.Join(t.TempDir(), "queue")
		return func() reliable.Queue { return &reliable.FileQueue{Path: path} }
	})
}

// TestFileQueueAfterACrash: a record that was half written is none, and the next takes its
// place; one that is damaged before others is an error.
func TestFileQueueAfterACrash(t *testing.T) {
	path := filepath.Join(t.TempDir(), "queue")
	open := func() (*reliable.FileQueue, reliable.State, error) {
		q := &reliable.FileQueue{Path: path}
		s, err := q.Open()
		return q, s, err
	}
	q, _, err := open()
	if err != nil {
		t.Fatal(err)
	}
	for seq, m := range []string{"one", "two", "three"} {
		if err := q.Append(uint64(seq+1), []byte(m)); err != nil {
			t.Fatal(err)
		}
	}
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for cut := 1; cut <= len("three"); cut++ {
		if err := os.WriteFile(path, whole[:len(whole)-cut], 0o600); err != nil {
			t.Fatal(err)
		}
		if _, s, err := open(); err != nil || len(s.Unconfirmed) != 2 {
			t.Errorf("without the last %d bytes: %d messages, %v, want 2", cut, len(s.Unconfirmed), err)
		}
	}
	whole[len(whole)-len("three")-20]++ // in "two"
	if err := os.WriteFile(path, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, s, err := open(); err == nil {
		t.Errorf("a damaged file is read as %+v", s)
	}
	if err := os.WriteFile(path, []byte("a letter"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, s, err := open(); err == nil {
		t.Errorf("a foreign file is read as %+v", s)
	}
}

// TestFileQueueAfterALargeMessage that was half written, and of which much looks like the
// length of a record.
func TestFileQueueAfterALargeMessage(t *testing.T) {
	q := &reliable.FileQueue{Path: filepath.Join(t.TempDir(), "queue")}
	if _, err := q.Open(); err != nil {
		t.Fatal(err)
	}
	if err := q.Append(1, bytes.Repeat([]byte{0, 1}, 1<<20)); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(q.Path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(q.Path, info.Size()-1); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	if s, err := q.Open(); err != nil || len(s.Unconfirmed) != 0 || time.Since(began) > 5*time.Second {
		t.Errorf("%d messages, %v, after %v", len(s.Unconfirmed), err, time.Since(began))
	}
}

// TestFileQueueStaysSmall: what is confirmed leaves the file, also when there is always
// something that is not.
func TestFileQueueStaysSmall(t *testing.T) {
	q := &reliable.FileQueue{Path: filepath.Join(t.TempDir(), "queue")}
	if _, err := q.Open(); err != nil {
		t.Fatal(err)
	}
	for seq := uint64(1); seq <= 40; seq++ {
		if err := q.Append(seq, make([]byte, 100_000)); err != nil {
			t.Fatal(err)
		}
		if err := q.Confirm(seq - 1); err != nil {
			t.Fatal(err)
		}
	}
	if info, err := os.Stat(q.Path); err != nil || info.Size() > 2<<20 {
		t.Errorf("the file has %d bytes, %v", info.Size(), err)
	}
	if s, err := q.Open(); err != nil || len(s.Unconfirmed) != 1 || s.Confirmed != 39 {
		t.Errorf("%d messages after %d, %v", len(s.Unconfirmed), s.Confirmed, err)
	}
}

// TestFileQueueWithAHugeLength: a half-written record may claim any length, also one that
// does not fit into an int of 32 bits.
func TestFileQueueWithAHugeLength(t *testing.T) {
	q := &reliable.FileQueue{Path: filepath.Join(t.TempDir(), "queue")}
	if _, err := q.Open(); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(q.Path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(q.Path, append(whole, bytes.Repeat([]byte{0x80}, 32)...), 0o600); err != nil {
		t.Fatal(err)
	}
	if s, err := q.Open(); err != nil || len(s.Unconfirmed) != 0 {
		t.Errorf("got %d messages, %v, want none", len(s.Unconfirmed), err)
	}
}

// TestFileQueueAfterAFailedCompaction: the shorter file has its place already when the sync of
// its folder fails. What is stored afterwards is found again.
func TestFileQueueAfterAFailedCompaction(t *testing.T) {
	// Because of the link, the folder that is synced is not the file's, and can be taken away.
	root := t.TempDir()
	synced := filepath.Join(root, "q")
	for _, dir := range []string{synced, filepath.Join(root, "real", "q")} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(filepath.Join(root, "real", "q"), filepath.Join(root, "link")); err != nil || runtime.GOOS == "windows" {
		t.Skip("no links, or no sync of folders:", err)
	}
	q := &reliable.FileQueue{Path: root + "/link/../q/queue"}
	_, err := q.Open()
	if err := errors.Join(err, q.Append(1, make([]byte, 2<<20)), os.Remove(synced)); err != nil {
		t.Fatal(err)
	}
	if q.Confirm(1) == nil {
		t.Fatal("the compaction has not failed")
	}
	if err := errors.Join(os.Mkdir(synced, 0o700), q.Append(2, []byte("two"))); err != nil {
		t.Fatal(err)
	}
	if s, err := q.Open(); err != nil || s.Confirmed != 1 || len(s.Unconfirmed) != 1 {
		t.Errorf("got %d messages after %d, %v, want 1 after 1", len(s.Unconfirmed), s.Confirmed, err)
	}
}

// TestFileQueueShrinksAfterABacklog, also one that it was opened with.
func TestFileQueueShrinksAfterABacklog(t *testing.T) {
	q, _ := fileWith(t, make([]byte, 2<<20))
	_, err := q.Open()
	if err := errors.Join(err, q.Confirm(1)); err != nil {
		t.Fatal(err)
	}
	if data, err := os.ReadFile(q.Path); err != nil || len(data) > 100 {
		t.Errorf("got %d bytes, %v, want at most 100", len(data), err)
	}
}

func TestFileQueueWithoutAPath(t *testing.T) {
	t.Chdir(t.TempDir())
	_, err := new(reliable.FileQueue).Open()
	if left, _ := os.ReadDir("."); err == nil || len(left) > 0 {
		t.Errorf("got %v and the files %v, want an error and none", err, left)
	}
}
