package router

import (
	"testing"
	"time"
	"unsafe"
)

// TestPassivationIgnoresWallClock: an entity that had a message a minute ago is not idle for an hour
// because somebody has set the machine's clock ahead.
func TestPassivationIgnoresWallClock(t *testing.T) {
	tokens := &Tokens{startedAt: time.Now()}
	now := tokens.startedAt.Add(time.Minute)
	*(*uint64)(unsafe.Pointer(&now)) += 3600 << 30 // the seconds of the wall clock, in a time that has both
	if got := now.Round(0).Sub(tokens.startedAt.Round(0)); got != time.Hour+time.Minute {
		t.Fatalf("the wall clock is %v later: time.Time has another form", got)
	}
	if got, was := tokens.clockAt(now), tokens.clockAt(tokens.startedAt); got-was != 60 {
		t.Errorf("%d seconds have passed, want 60", got-was)
	}
}
