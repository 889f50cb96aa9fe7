package main

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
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
			same(b.t, "users", len(last[presenceFrame](ada).Users), users)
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
