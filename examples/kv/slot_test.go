package main

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

func TestSlotIDs(t *testing.T) {
	ids := slotIDs()
	if len(ids) != slots.Count {
		t.Fatalf("got %d ids, want %d", len(ids), slots.Count)
	}
	for s, id := range ids {
		if got, err := slotOf(id); err != nil || int(got) != s || slots.Of(id) != uint16(s) {
			t.Fatalf("id %q of slot %d: got %d, %v; it hashes to %d", id, s, got, err, slots.Of(id))
		}
	}
	for _, id := range []string{"", "12", "{a}", "{a}1", "{a}99999", ids[7] + "0"} {
		if s, err := slotOf(id); err == nil {
			t.Errorf("id %q: got slot %d, want an error", id, s)
		}
	}
}

// TestClockGoesBack: a change carries the time that counted where it was made, so that
// a replica has the same deadlines after the clock was set back.
func TestClockGoesBack(t *testing.T) {
	id := slotIDs()[0]
	primary, err := newSlot(id, new(localSlots))
	if err != nil {
		t.Fatal(err)
	}
	replica, err := newSlot(id, new(localSlots))
	if err != nil {
		t.Fatal(err)
	}
	primary.store.Advance(time.Now().Add(time.Hour).UnixMilli())
	words := [][]byte{[]byte("set"), []byte("a"), []byte("x"), []byte("EX"), []byte("60")}
	_, change := primary.handle(&kvpb.Batch{Words: words, Lengths: []uint32{5}})
	replica.replay(change)
	got, want := replica.store.Snapshot().Items[0].Deadline, primary.store.Snapshot().Items[0].Deadline
	if got != want {
		t.Errorf("the key expires at %d at the replica, at %d at the primary", got, want)
	}
}

// TestKeysExpireAfterMoveFromFastClock: keys expire although the slot was at a node whose clock is a year ahead.
func TestKeysExpireAfterMoveFromFastClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shelf := new(localSlots)
		s, err := newSlot(slotIDs()[0], shelf)
		if err != nil {
			t.Fatal(err)
		}
		s.store.Advance(time.Now().Add(365 * 24 * time.Hour).UnixMilli())
		s.start()
		do := func(words ...string) string {
			batch := &kvpb.Batch{Lengths: []uint32{uint32(len(words))}}
			for _, w := range words {
				batch.Words = append(batch.Words, []byte(w))
			}
			answer, _ := s.handle(batch)
			return string(answer.(*kvpb.Answers).Replies)
		}
		do("set", "a", "x", "EX", "60")
		do("set", "b", "x", "EX", "600")
		time.Sleep(59 * time.Second)
		if got := do("get", "a"); got != "$1\r\nx\r\n" {
			t.Errorf("after 59 s: got %q", got)
		}
		time.Sleep(11 * time.Second)
		if got := do("get", "a"); got != "$-1\r\n" {
			t.Errorf("after 70 s: got %q", got)
		}
		if list := shelf.expired(time.Now()); len(list) != 0 {
			t.Errorf("b counts as expired after 70 s of 600")
		}
		time.Sleep(600 * time.Second)
		if list := shelf.expired(time.Now()); len(list) != 1 {
			t.Errorf("b does not count as expired after 670 s of 600")
		}
	})
}
