package clusterd

import (
	"math"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
)

// fakeClock is a machine that can be put to sleep, and whose wall clock can be set.
type fakeClock struct{ wall, running, slept int64 }

func (b *fakeClock) now() (wall, running int64) { return b.wall, b.running }
func (b *fakeClock) bootTime() int64            { return b.running + b.slept }

func (b *fakeClock) work(d time.Duration)  { b.wall, b.running = b.wall+int64(d), b.running+int64(d) }
func (b *fakeClock) sleep(d time.Duration) { b.wall, b.slept = b.wall+int64(d), b.slept+int64(d) }
func (b *fakeClock) set(d time.Duration)   { b.wall += int64(d) }

// TestLeaseRunsOutDuringSleep: a lease ends by the time that has passed, of which a
// machine that slept knows nothing by the clock that Go counts by.
func TestLeaseRunsOutDuringSleep(t *testing.T) {
	for _, tt := range []struct {
		name string
		what func(b *fakeClock)
		want bool
	}{
		{"awake", func(b *fakeClock) { b.work(4 * time.Second) }, true},
		{"awake for longer than the lease", func(b *fakeClock) { b.work(6 * time.Second) }, false},
		{"an hour of sleep", func(b *fakeClock) { b.sleep(time.Hour) }, false},
		{"a nap", func(b *fakeClock) { b.work(time.Second); b.sleep(time.Second) }, true},
		{"two naps", func(b *fakeClock) { b.sleep(3 * time.Second); b.work(time.Second); b.sleep(3 * time.Second) }, false},
		{"the wall clock is set forward", func(b *fakeClock) { b.set(time.Hour) }, true},
		{"the wall clock is set back", func(b *fakeClock) { b.work(6 * time.Second); b.set(-time.Hour) }, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := &fakeClock{wall: math.MaxInt64 / 2, running: 7}
			c := newClockFrom(b, time.Now())
			f := &fence{clock: c}
			f.set(engine.Lease{View: 1, Until: c.now().Add(5 * time.Second)})
			if !f.mayAct() {
				t.Fatal("a lease of five seconds does not hold")
			}
			tt.what(b)
			if got := f.mayAct(); got != tt.want {
				t.Errorf("holds: got %v, want %v", got, tt.want)
			}
		})
	}
}

// The clock goes on with the machine's, and never back.
func TestClockIsMonotonic(t *testing.T) {
	c := newClock()
	last := c.elapsed()
	for range 1000 {
		c.measureSleep()
		now := c.elapsed()
		if now < last {
			t.Fatalf("got %v after %v", now, last)
		}
		last = now
	}
	if real := time.Since(c.start); last > real+skewTolerance {
		t.Errorf("the clock shows %v after %v", last, real)
	}
}

func BenchmarkFence(b *testing.B) {
	c := newClock()
	f := &fence{clock: c}
	f.set(engine.Lease{View: 1, Until: c.now().Add(time.Hour)})
	b.ReportAllocs()
	for b.Loop() {
		if !f.mayAct() {
			b.Fatal("the lease does not hold")
		}
	}
}
