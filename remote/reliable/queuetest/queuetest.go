// Package queuetest tests implementations of reliable.Queue:
//
//	func TestFileQueue(t *testing.T) {
//		queuetest.Run(t, func(t *testing.T) func() reliable.Queue {
//			path := filepath.Join(t.TempDir(), "queue")
//			return func() reliable.Queue { return openFileQueue(t, path) }
//		})
//	}
//
// Import this package only from tests, because it depends on package testing.
package queuetest

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/remote/reliable"
)

// Run tests a Queue implementation. For each subtest, fresh creates empty storage and returns a
// function that opens it. Each further open simulates a restart after a crash.
func Run(t *testing.T, fresh func(t *testing.T) (open func() reliable.Queue)) {
	t.Helper()
	for name, part := range map[string]func(*testing.T, func() reliable.Queue){
		"a new queue is empty":           testNewIsEmpty,
		"messages survive":               testMessagesSurvive,
		"confirmed messages are gone":    testConfirmedAreGone,
		"epochs grow and streams remain": testEpochsGrow,
		"confirming is idempotent":       testConfirmTwice,
		"bytes are returned as they are": testAnyBytes,
		"numbers go on":                  testNumbersContinue,
	} {
		t.Run(name, func(t *testing.T) { part(t, fresh(t)) })
	}
}

// mustOpen opens a queue and its incarnation.
func mustOpen(t *testing.T, open func() reliable.Queue) (reliable.Queue, reliable.State) {
	t.Helper()
	q := open()
	s, err := q.Open()
	if err != nil {
		t.Fatalf("Open: %v", err)
	}
	return q, s
}

func appendAll(t *testing.T, q reliable.Queue, from, to uint64) {
	t.Helper()
	for seq := from; seq <= to; seq++ {
		if err := q.Append(seq, fmt.Append(nil, "message ", seq)); err != nil {
			t.Fatalf("Append(%d): %v", seq, err)
		}
	}
}

func confirm(t *testing.T, q reliable.Queue, seq uint64) {
	t.Helper()
	if err := q.Confirm(seq); err != nil {
		t.Fatalf("Confirm(%d): %v", seq, err)
	}
}

// wantState compares all but stream and epoch with what appendAll appended.
func wantState(t *testing.T, s reliable.State, confirmed, last uint64) {
	t.Helper()
	if s.Confirmed != confirmed {
		t.Errorf("confirmed: got %d, want %d", s.Confirmed, confirmed)
	}
	if got, want := uint64(len(s.Unconfirmed)), last-confirmed; got != want {
		t.Fatalf("unconfirmed: got %d, want %d", got, want)
	}
	for i, m := range s.Unconfirmed {
		if got, want := string(m), fmt.Sprint("message ", confirmed+uint64(i)+1); got != want {
			t.Errorf("unconfirmed %d: got %q, want %q", i, got, want)
		}
	}
}

func testNewIsEmpty(t *testing.T, open func() reliable.Queue) {
	_, s := mustOpen(t, open)
	wantState(t, s, 0, 0)
	if s.Stream == 0 || s.Epoch == 0 {
		t.Errorf("got stream %d epoch %d, want neither 0", s.Stream, s.Epoch)
	}
}

func testMessagesSurvive(t *testing.T, open func() reliable.Queue) {
	q, _ := mustOpen(t, open)
	appendAll(t, q, 1, 5)
	_, s := mustOpen(t, open)
	wantState(t, s, 0, 5)
}

func testConfirmedAreGone(t *testing.T, open func() reliable.Queue) {
	q, _ := mustOpen(t, open)
	appendAll(t, q, 1, 5)
	confirm(t, q, 3)
	q, s := mustOpen(t, open)
	wantState(t, s, 3, 5)
	confirm(t, q, 5)
	_, s = mustOpen(t, open)
	wantState(t, s, 5, 5)
}

func testEpochsGrow(t *testing.T, open func() reliable.Queue) {
	_, first := mustOpen(t, open)
	for epoch, n := first.Epoch, 0; n < 3; n++ {
		_, s := mustOpen(t, open)
		if s.Epoch <= epoch {
			t.Errorf("epoch: got %d after %d", s.Epoch, epoch)
		}
		if s.Stream != first.Stream {
			t.Errorf("stream: got %d, want %d as at first", s.Stream, first.Stream)
		}
		epoch = s.Epoch
	}
}

func testConfirmTwice(t *testing.T, open func() reliable.Queue) {
	q, _ := mustOpen(t, open)
	appendAll(t, q, 1, 5)
	confirm(t, q, 3)
	confirm(t, q, 3)
	confirm(t, q, 2)
	confirm(t, q, 0)
	_, s := mustOpen(t, open)
	wantState(t, s, 3, 5)
}

func testAnyBytes(t *testing.T, open func() reliable.Queue) {
	all := []string{"", "\x00\n\xff", string(make([]byte, 100_000))}
	q, _ := mustOpen(t, open)
	for i, m := range all {
		if err := q.Append(uint64(i+1), []byte(m)); err != nil {
			t.Fatal(err)
		}
	}
	_, s := mustOpen(t, open)
	if len(s.Unconfirmed) != len(all) {
		t.Fatalf("unconfirmed: got %d, want %d, of which the first is empty", len(s.Unconfirmed), len(all))
	}
	for i, want := range all {
		if got := string(s.Unconfirmed[i]); got != want {
			t.Errorf("message %d: got %.20q, want %.20q", i+1, got, want)
		}
	}
}

func testNumbersContinue(t *testing.T, open func() reliable.Queue) {
	q, _ := mustOpen(t, open)
	appendAll(t, q, 1, 5)
	confirm(t, q, 5)
	q, _ = mustOpen(t, open)
	appendAll(t, q, 6, 8)
	q, s := mustOpen(t, open)
	wantState(t, s, 5, 8)
	appendAll(t, q, 9, 10) // behind what an earlier incarnation has left unconfirmed
	_, s = mustOpen(t, open)
	wantState(t, s, 5, 10)
}
