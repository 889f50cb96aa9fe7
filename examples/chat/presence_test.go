package main

import (
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/chat/chatpb"
)

// TestPresenceIsCoalesced: many joins or leaves cost a client few lists, and it has the right one
// after a tick.
func TestPresenceIsCoalesced(t *testing.T) {
	withFixture(t, func(b *fixture) {
		ada := b.connect("ada", resume{})
		expect := func(users int) {
			b.t.Helper()
			time.Sleep(roomTick)
			synctest.Wait()
			f := last[presenceFrame](ada)
			same(b.t, "users", len(f.Users)+int(f.Unlisted), users)
			same(b.t, "listed users", len(f.Users), min(users, maxListedUsers))
			ada.mu.Lock()
			defer ada.mu.Unlock()
			if got := len(ada.frames); got > 30 {
				b.t.Errorf("got %d frames on the way to %d users, want 30 at most", got, users)
			}
			ada.frames = nil
		}
		time.Sleep(rejoinEvery) // so the next tick neither opens the room nor meets a renewal
		synctest.Wait()
		var others []*screen
		for i := range 200 {
			others = append(others, b.connect(fmt.Sprint("user", i), resume{}))
		}
		expect(201)
		for _, s := range others {
			if err := actor.Stop(b.t.Context(), s.ref); err != nil {
				b.t.Fatal(err)
			}
		}
		expect(1)
	})
}

// TestCostOfJoinsIsLinear measures allocated memory, which follows the CPU time but does not depend on the
// machine's load. The users stay long enough to renew their presence.
func TestCostOfJoinsIsLinear(t *testing.T) {
	cost := func(users int) float64 {
		var before, after runtime.MemStats
		withFixture(t, func(b *fixture) {
			runtime.ReadMemStats(&before)
			for i := range users {
				_, err := actor.Spawn(b.sys, "", func() actor.Behavior[chatpb.Notice] {
					return &session{room: "go", user: fmt.Sprint("user", i), roomRef: b.wire, home: func() string { return "" }, send: func(f any) { encode(f) }}
				})
				if err != nil {
					b.t.Fatal(err)
				}
				synctest.Wait()
			}
			time.Sleep(rejoinEvery + roomTick)
			runtime.ReadMemStats(&after)
		})
		return float64(after.TotalAlloc - before.TotalAlloc)
	}
	cost(100) // fills the caches of encoders
	ratio := cost(1000) / cost(100)
	t.Logf("1,000 joins cost %.1f times as much as 100", ratio)
	if ratio > 13 {
		t.Error("want about 10")
	}
}
