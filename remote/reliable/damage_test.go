package reliable_test

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/remote/reliable"
)

// fileWith returns an open queue with these messages, and a copy of its file.
func fileWith(t testing.TB, messages ...[]byte) (*reliable.FileQueue, []byte) {
	t.Helper()
	q := &reliable.FileQueue{Path: filepath.Join(t.TempDir(), "queue")}
	_, err := q.Open()
	for i, m := range messages {
		err = errors.Join(err, q.Append(uint64(i+1), m))
	}
	data, unread := os.ReadFile(q.Path)
	if err := errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	return q, data
}

func putBack(t testing.TB, q *reliable.FileQueue, data []byte) {
	t.Helper()
	if err := os.WriteFile(q.Path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestFileQueueWithAFlippedBit: no crash does that, not even to the last message.
func TestFileQueueWithAFlippedBit(t *testing.T) {
	q, whole := fileWith(t, []byte("one"), []byte("two"))
	for bit := range 8 * len(whole) {
		data := bytes.Clone(whole)
		data[bit/8] ^= 1 << (bit % 8)
		putBack(t, q, data)
		if s, err := q.Open(); err == nil {
			t.Fatalf("byte %d of %d: got %q, want an error", bit/8, len(whole), s.Unconfirmed)
		}
	}
}

// TestFileQueueAfterAPowerCut: any sectors of the last record may be missing, wherever in its
// head the first one ends.
func TestFileQueueAfterAPowerCut(t *testing.T) {
	const sector, before = 512, 50 // bytes of the state and of the first message's head
	for start := sector - 18; start < sector; start++ {
		q, whole := fileWith(t, make([]byte, start-before), bytes.Repeat([]byte("x"), 700))
		bounds := []int{start, sector, 2 * sector, len(whole)}
		for missing := 1; missing < 8; missing++ {
			data := bytes.Clone(whole)
			for i := range 3 {
				if missing>>i&1 == 1 {
					clear(data[bounds[i]:bounds[i+1]])
				}
			}
			putBack(t, q, data)
			if s, err := q.Open(); err != nil || len(s.Unconfirmed) != 1 {
				t.Fatalf("at %d without sectors %03b: got %d messages, %v, want 1", start, missing, len(s.Unconfirmed), err)
			}
		}
	}
}

// TestFileQueueOpenedTwice: the former opener does not write over what the later one stores.
func TestFileQueueOpenedTwice(t *testing.T) {
	former, _ := fileWith(t, []byte("one"))
	later := &reliable.FileQueue{Path: former.Path}
	_, err := later.Open()
	if err := errors.Join(err, later.Append(2, []byte("two"))); err != nil {
		t.Fatal(err)
	}
	if former.Append(2, []byte("six")) == nil || former.Confirm(1) == nil {
		t.Error("the former opener still writes")
	}
	if later.Append(2, []byte("ten")) == nil {
		t.Error("a second producer with the same Config stores a number again")
	}
	if s, err := later.Open(); err != nil || string(bytes.Join(s.Unconfirmed, nil)) != "onetwo" {
		t.Errorf("got %q, %v, want one and two", s.Unconfirmed, err)
	}
}

// TestFileQueueReplacedWhileOpen: nothing counts as stored that the next Open could not read.
func TestFileQueueReplacedWhileOpen(t *testing.T) {
	q, old := fileWith(t, []byte("one"))
	if err := q.Append(2, []byte("two")); err != nil {
		t.Fatal(err)
	}
	putBack(t, q, old)
	if q.Append(3, []byte("three")) == nil || q.Confirm(1) == nil {
		t.Error("the queue writes to an older copy")
	}
}

// TestQueueBehindItsConsumer: a file that has lost its end, like an older copy, gives out numbers
// again. Those messages are not confirmed unhandled, and the log tells what to do.
func TestQueueBehindItsConsumer(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		must := func(err error) {
			if k.Helper(); err != nil {
				k.Fatal(err)
			}
		}
		var log strings.Builder
		sys, err := actor.NewSystem(actor.Config{Name: "test", Small: true, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		must(err)
		b := new(book)
		to, err := actor.Spawn(sys, "ledger", b.behavior(reliable.ConsumerConfig{}))
		must(err)
		q, empty := fileWith(k)
		produce := func(texts []string) *reliable.Producer[text] {
			p, err := reliable.NewProducer[text](sys, "shop", to, reliable.Config{Queue: q})
			must(err)
			send(k, p, texts...)
			k.Advance(time.Minute)
			return p
		}
		must(produce(numbers(1, 2)).Close(k.Context()))
		must(os.Truncate(q.Path, int64(len(empty))+5))
		produce(numbers(3, 6))
		must(actor.Stop(k.Context(), to))
		_, err = actor.Spawn(sys, "ledger", b.behavior(reliable.ConsumerConfig{}))
		must(err)
		k.Advance(time.Minute)
		must(sys.Close(k.Context()))
		wantBook(k, b, numbers(1, 6)...)
		for _, line := range []string{"dropped an incomplete record at the end of the queue", "queue is behind its consumer"} {
			if n := strings.Count(log.String(), line); n != 1 {
				k.Errorf("got %q %d times, want once", line, n)
			}
		}
	})
}
