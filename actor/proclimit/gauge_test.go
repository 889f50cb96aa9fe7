package proclimit

import "testing"

func TestGaugeFollowsTheHeap(t *testing.T) {
	var g Gauge
	for _, step := range []struct {
		live, limit uint64
		backlog     int
	}{
		{1 << 40, 0, 0}, {74, 100, 0}, {75, 100, 128}, {70, 100, 128}, {69, 100, 0}, {74, 100, 0},
		{95, 100, 25}, {100, 100, 1}, {300, 100, 1}, {0, 100, 0},
	} {
		g.Set(step.live, step.limit)
		if got := g.backlogLimit(); got != step.backlog || g.Full() != (got > 0) {
			t.Errorf("at %d of %d: got a backlog of %d and full %t, want %d", step.live, step.limit, got, g.Full(), step.backlog)
		}
		if g.Refuses(0) || g.Refuses(128) != g.Full() {
			t.Errorf("at %d of %d: only a receiver with a backlog may refuse, and only if the gauge is full", step.live, step.limit)
		}
	}
}

func TestRoomEndsAtNineTenths(t *testing.T) {
	var g Gauge
	for _, c := range []struct{ live, limit, room uint64 }{{5, 0, 0}, {0, 100, 90}, {80, 100, 10}, {90, 100, 0}, {300, 100, 0}} {
		if g.Set(c.live, c.limit); g.Room() != c.room {
			t.Errorf("at %d of %d: got room for %d, want %d", c.live, c.limit, g.Room(), c.room)
		}
	}
}
