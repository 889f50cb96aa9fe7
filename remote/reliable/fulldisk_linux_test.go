package reliable_test

import (
	"bytes"
	"os"
	"syscall"
	"testing"
)

// limitFiles has writes beyond size fail, in the whole process and until the test ends.
func limitFiles(t *testing.T, size uint64) {
	t.Helper()
	var was syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_FSIZE, &was); err != nil {
		t.Fatal(err)
	}
	set := func(l syscall.Rlimit) {
		if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &l); err != nil {
			t.Fatal(err)
		}
	}
	set(syscall.Rlimit{Cur: size, Max: was.Max})
	t.Cleanup(func() { set(was) })
}

// TestFileQueueUndoesAFailedWrite: its rest would look like damage behind a shorter record.
func TestFileQueueUndoesAFailedWrite(t *testing.T) {
	q, before := fileWith(t, make([]byte, 4<<20))
	limitFiles(t, uint64(len(before))+100)
	if q.Append(2, make([]byte, 200)) == nil {
		t.Fatal("the write has not failed")
	}
	if after, err := os.ReadFile(q.Path); !bytes.Equal(after, before) {
		t.Errorf("got %d bytes, %v, want %d", len(after), err, len(before))
	}
	if err := q.Append(2, []byte("two")); err != nil {
		t.Error(err)
	}
}

// TestFileQueueDrainsOnAFullDisk: once all is confirmed, it needs no room for a copy of it.
func TestFileQueueDrainsOnAFullDisk(t *testing.T) {
	q, _ := fileWith(t, []byte("one"), make([]byte, 5<<20))
	limitFiles(t, 4<<20)
	if q.Confirm(1) == nil {
		t.Fatal("the write has not failed")
	}
	if err := q.Confirm(2); err != nil {
		t.Error(err)
	}
	if err := q.Append(3, []byte("three")); err != nil {
		t.Error(err)
	}
	if s, err := q.Open(); err != nil || s.Confirmed != 2 || len(s.Unconfirmed) != 1 {
		t.Errorf("got %d messages after %d, %v, want 1 after 2", len(s.Unconfirmed), s.Confirmed, err)
	}
}
