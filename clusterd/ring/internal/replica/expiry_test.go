package replica

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestExpiryFollowsAdjustedWallClock: values expire by the wall clock, also after somebody has set it.
func TestExpiryFollowsAdjustedWallClock(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	m := New(Config{Self: "a", Copies: 1, Expect: 1, Volatile: true, GCGrace: time.Second, Rand: rand.New(rand.NewPCG(1, 1))})
	m.SetView(now, View{Number: 1, Members: []Member{{Store: "a", Address: "a:1", Reachable: true}}})
	calls := uint64(0)
	ask := func(req Request) Result {
		t.Helper()
		for range 10 { // some rounds, in which what has expired may go
			now = now.Add(time.Second)
			m.Tick(now)
			m.Ready()
		}
		calls++
		req.ID, req.Level, req.Deadline = calls, One, now.Add(time.Second)
		m.Submit(now, req)
		results := m.Ready().Results
		if len(results) != 1 || results[0].Err != nil {
			t.Fatalf("got %+v", results)
		}
		return results[0]
	}
	pos := []byte(Position("t", nil, []byte("k")))
	read := Request{Read: &ringpb.Read{Table: "t", From: pos, To: append(pos, 0), Limit: 1}}

	m.SetWallClock(now, now.Add(-3*time.Hour))
	ask(Request{Write: &ringpb.Entry{Table: "t", Key: []byte("k"), Expires: now.Add(-2 * time.Hour).UnixNano()}})
	if got := ask(read); len(got.Entries) != 1 {
		t.Error("a value that has an hour left is gone, since the clock was 3 hours ahead at the start")
	}
	m.SetWallClock(now, now)
	if got := ask(read); len(got.Entries) != 0 {
		t.Error("a value is there 2 hours after it has expired, since the clock was behind at the start")
	}
}

// TestFastClockDoesNotPurgeEarly: what has expired by one clock alone stays at the copies, for whoever reads
// by another one.
func TestFastClockDoesNotPurgeEarly(t *testing.T) {
	for _, ahead := range []string{"a", "b"} {
		s := newStage(3, 10*time.Second, rules{})
		p := map[string]*proc{"a": s.a, "b": s.b}[ahead]
		p.m.SetWallClock(p.time(), p.time().Add(365*24*time.Hour))
		s.call(s.c, &call{key: s.key, value: "1", level: All, expires: 90 * time.Second})
		s.wait(time.Minute)
		s.get(s.c, All, "1")
		s.wait(time.Minute)
		s.within(time.Minute, s.leftTombstones)
		if s.err != nil {
			t.Errorf("the clock of %s is a year ahead: %v", ahead, s.err)
		}
	}
}
