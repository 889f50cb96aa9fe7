package main

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// oneSlot is a backend whose only slot answers after a millisecond, or fails with err.
type oneSlot struct {
	backend
	err error

	mu      sync.Mutex
	slot    slot
	largest int // batch, in commands
}

func (*oneSlot) owner(uint16) (string, bool) { return "", true }
func (*oneSlot) serving() bool               { return true }

func (o *oneSlot) ask(_ uint16, m kvpb.Command) func() (proto.Message, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	b := m.(*kvpb.Batch)
	o.largest = max(o.largest, len(b.Lengths))
	answer, _ := o.slot.batch(b, 1)
	return func() (proto.Message, error) {
		time.Sleep(time.Millisecond)
		return answer, o.err
	}
}

// TestCombinedWrites: each client of a hot slot gets its own replies in its own protocol, or the
// error of the batch, and each command runs once.
func TestCombinedWrites(t *testing.T) {
	for _, err := range []error{nil, errUnknown} {
		synctest.Test(t, func(t *testing.T) {
			to := &oneSlot{slot: slot{store: store.New(1)}, err: err}
			srv := newServer(to, slog.New(slog.DiscardHandler))
			var clients sync.WaitGroup
			for i := range 4 * maxCombined {
				clients.Go(func() {
					w := new(wire)
					c, null := &client{srv: srv, conn: w, w: resp.Writer{V3: i%100 == 0}}, "$-1"
					if c.w.V3 {
						null = "_"
					}
					for n := 1; n <= 20; n++ {
						got := w.say(c, fmt.Sprintf("incrby {a}%d %d", i, i)) + w.say(c, "set {a}none x xx")
						want := fmt.Sprintf(":%d\r\n%s\r\n", n*i, null)
						if err != nil {
							want = strings.Repeat("-"+errOutcome+"\r\n", 2)
						}
						if got != want {
							t.Errorf("client %d: got %q, want %q", i, got, want)
							return
						}
					}
				})
			}
			if clients.Wait(); to.largest < 2 || to.largest > maxCombined {
				t.Errorf("the largest batch had %d commands, want 2 to %d", to.largest, maxCombined)
			}
			if c := &srv.combiners[slotOfKey([]byte("a"))]; c.open != nil || c.running != 0 {
				t.Errorf("at the end %d batches run, and %v is open", c.running, c.open)
			}
		})
	}
}

// TestCombines: a command that could make the batch too large would fail the others.
func TestCombines(t *testing.T) {
	for line, want := range map[string]bool{
		"set a get": true, "SET a b ex 1": true, "hset a b c": true,
		"set a b GET": false, "getdel a": false, "spop a 9": false, "lpop a": false, "get a": false,
		"set a " + strings.Repeat("x", maxCombinedBytes): false,
		"del" + strings.Repeat(" a", maxCombinedWords):   false,
	} {
		if args := bytes.Fields([]byte(line)); combines(store.Lookup(args[0]), args) != want {
			t.Errorf("combines(%.20q) = %v", line, !want)
		}
	}
}
