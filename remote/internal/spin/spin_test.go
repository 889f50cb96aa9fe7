package spin

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

// script is a socket on which bytes come one by one, each some time after it is first looked for.
type script struct {
	net.Conn
	bytes []byte
	gaps  []time.Duration // before each byte, and before the end
	end   error
	due   time.Time
	tries int
}

func (s *script) Read(b []byte) (int, error) { return s.take(b, time.Hour) }

func (s *script) TryRead(b []byte) (int, error) {
	s.tries++
	return s.take(b, limit/10)
}

func (s *script) take(b []byte, patience time.Duration) (int, error) {
	if s.due.IsZero() {
		s.due, s.gaps = time.Now().Add(s.gaps[0]), s.gaps[1:]
	}
	if time.Sleep(min(patience, time.Until(s.due))); time.Now().Before(s.due) {
		return 0, nil
	}
	if s.due = (time.Time{}); len(s.bytes) == 0 {
		return 0, s.end
	}
	b[0], s.bytes = s.bytes[0], s.bytes[1:]
	return 1, nil
}

// expecting expects each message.
type expecting struct{ net.Conn }

func (c expecting) Read(b []byte) (int, error) {
	Expect(c.Conn)
	return c.Conn.Read(b)
}

func withProcessors(t *testing.T, n int, f func(t *testing.T)) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(n))
	synctest.Test(t, f)
}

// TestPollingReadMatchesBlockingRead: the same bytes and the same end, whenever they come.
func TestPollingReadMatchesBlockingRead(t *testing.T) {
	withProcessors(t, 2, func(t *testing.T) {
		tries := 0
		for seed := range uint64(200) {
			rng := rand.New(rand.NewPCG(seed, 0))
			plain := script{end: []error{io.EOF, net.ErrClosed}[seed%2]}
			for i := range 41 {
				plain.bytes = append(plain.bytes, byte(i))
				plain.gaps = append(plain.gaps, time.Duration(rng.Int64N(int64(limit*5/4))))
			}
			plain.bytes = plain.bytes[1:]
			spun := plain
			want, wantErr := io.ReadAll(&plain)
			got, err := io.ReadAll(expecting{New(&spun, nil)})
			if !bytes.Equal(got, want) || !errors.Is(err, wantErr) {
				t.Fatalf("seed %d: got %v, %v, want %v, %v", seed, got, err, want, wantErr)
			}
			tries += spun.tries
		}
		if tries == 0 {
			t.Error("it has never spun")
		}
	})
}

func TestReaderPollsOnlyForQuickMessages(t *testing.T) {
	const messages, soon, late = 20, limit / 10, 3 * limit
	for name, test := range map[string]struct {
		gap        func(i int) time.Duration
		processors int
		unexpected bool
		taken      bool
		want       int // tries
	}{
		"quick":           {gap: func(int) time.Duration { return soon }, processors: 2, want: messages + 1 - minStreak},
		"slow link":       {gap: func(int) time.Duration { return late }, processors: 2},
		"falls silent":    {gap: func(i int) time.Duration { return []time.Duration{soon, late}[min(i/minStreak, 1)] }, processors: 2, want: 10},
		"not expected":    {gap: func(int) time.Duration { return soon }, processors: 2, unexpected: true},
		"one processor":   {gap: func(int) time.Duration { return soon }, processors: 1},
		"another spinner": {gap: func(int) time.Duration { return soon }, processors: 2, taken: true},
	} {
		t.Run(name, func(t *testing.T) {
			withProcessors(t, test.processors, func(t *testing.T) {
				s := &script{bytes: make([]byte, messages), end: io.EOF}
				for i := range messages + 1 {
					s.gaps = append(s.gaps, test.gap(i))
				}
				var r io.Reader = expecting{New(s, nil)}
				if test.unexpected {
					r = New(s, nil)
				}
				spinning.Store(test.taken)
				got, err := io.ReadAll(r)
				if spinning.Swap(false) != test.taken {
					t.Error("it has not left the right to spin as it was")
				}
				if len(got) != messages || err != nil || s.tries != test.want {
					t.Errorf("got %d bytes, %v, in %d tries, want %d in %d", len(got), err, s.tries, messages, test.want)
				}
			})
		})
	}
}

// link is a socket on which each byte comes a round trip after it is first looked for. A reader
// that sleeps takes some time more to wake.
type link struct {
	net.Conn
	trip, wake time.Duration
	waited     time.Duration // for the next byte
	spun       time.Duration // in all
}

func (l *link) Read([]byte) (int, error) {
	time.Sleep(l.trip - l.waited + l.wake)
	l.waited = 0
	return 1, nil
}

func (l *link) TryRead([]byte) (int, error) {
	const look = 10 * time.Microsecond
	time.Sleep(look)
	if l.spun, l.waited = l.spun+look, l.waited+look; l.waited < l.trip {
		return 0, nil
	}
	l.waited = 0
	return 1, nil
}

// TestReaderDistinguishesSlowWakeupFromSlowLink: to a reader that sleeps the two look the same.
func TestReaderDistinguishesSlowWakeupFromSlowLink(t *testing.T) {
	withProcessors(t, 2, func(t *testing.T) {
		l := new(link)
		r := expecting{New(l, nil)}
		for _, phase := range []struct {
			name        string
			trip, wake  time.Duration // µs
			least, most float64       // the part of the time in which it spins
			lasts       time.Duration
		}{
			{"slow waking", 50, 100, 0.95, 1, time.Second},
			{"slow link", 140, 10, 0, 0.025, time.Second},
			{"slower link", 230, 10, 0, 0.025, time.Second},
			{"slow waking again", 50, 100, 0.7, 1, time.Second},
			{"far link", 1000, 10, 0, 0.001, time.Second},
			{"fast machine", 20, 30, 0.95, 1, period / 4},
			{"slow machine after a short timeout", 90, 150, 0.9, 1, period},
			{"fast machine again", 20, 30, 0.95, 1, period / 4},
			{"slow link after a short timeout", 140, 10, 0, 0.025, time.Second},
		} {
			*l = link{trip: phase.trip * time.Microsecond, wake: phase.wake * time.Microsecond}
			for begun := time.Now(); time.Since(begun) < phase.lasts; {
				if _, err := r.Read(make([]byte, 1)); err != nil {
					t.Fatal(err)
				}
			}
			if got := float64(l.spun) / float64(phase.lasts); got < phase.least || got > phase.most {
				t.Errorf("%s: it spins for %.3f of the time, want %v to %v", phase.name, got, phase.least, phase.most)
			}
		}
	})
}

// TestReaderDetectsSlowLinkAmongOtherReaders: a message for which another reader had the right to spin was not quick.
func TestReaderDetectsSlowLinkAmongOtherReaders(t *testing.T) {
	withProcessors(t, 2, func(t *testing.T) {
		defer spinning.Store(false)
		l := &link{trip: 150 * time.Microsecond}
		r := expecting{New(l, nil)}
		for begun := time.Now(); time.Since(begun) < time.Second; spinning.Store(!spinning.Load()) {
			if _, err := r.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if got := l.spun.Seconds(); got > 0.025 {
			t.Errorf("it spins for %.3f of the time, want 0.025 at most", got)
		}
	})
}

// TestReaderSpinsBrieflyForStalledMessage: a message that comes only once the reader sleeps is
// delayed by about two round trips, whatever the speed of the machine.
func TestReaderSpinsBrieflyForStalledMessage(t *testing.T) {
	withProcessors(t, 2, func(t *testing.T) {
		for _, trip := range []time.Duration{20 * time.Microsecond, 40 * time.Microsecond} {
			l := new(link)
			r := expecting{New(l, nil)}
			for i := range 1000 {
				*l = link{trip: trip}
				stalled := i%30 == 0
				if stalled {
					l.trip = 2 * slow
				}
				if _, err := r.Read(make([]byte, 1)); err != nil {
					t.Fatal(err)
				}
				if i > 500 && (l.spun < trip || l.spun > trip*5/2) {
					t.Fatalf("round trip of %v, stalled %v: it spun for %v, want 1 to 2.5 round trips", trip, stalled, l.spun)
				}
			}
		}
	})
}

func TestReaderGivesUpEarlyOnSendersCPU(t *testing.T) {
	withProcessors(t, 2, func(t *testing.T) {
		l := &link{trip: 90 * time.Microsecond}
		c := New(l, nil).(*spinner)
		for _, shared := range []bool{true, false} {
			c.sharesCPU = func() bool { return shared }
			for range 2 * minStreak {
				l.spun = 0
				if _, err := (expecting{c}).Read(make([]byte, 1)); err != nil {
					t.Fatal(err)
				}
			}
			if gaveUp := l.spun < l.trip; gaveUp != shared {
				t.Errorf("shared processor %v: it spun for %v of a round trip of %v", shared, l.spun, l.trip)
			}
		}
	})
}

// TestReaderStopsSpinningOnBusyMachine: there, both sides keep sharing a processor.
func TestReaderStopsSpinningOnBusyMachine(t *testing.T) {
	withProcessors(t, 2, func(t *testing.T) {
		l := &link{trip: 90 * time.Microsecond}
		c := New(l, nil).(*spinner)
		c.sharesCPU = func() bool { return true }
		for begun := time.Now(); time.Since(begun) < time.Second; {
			if _, err := (expecting{c}).Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if got := l.spun.Seconds(); got > 0.025 {
			t.Errorf("it spins for %.3f of the time, want 0.025 at most", got)
		}
	})
}

// TestReaderKeepsSpinningAfterBrieflySharingCPU: the kernel takes a while to separate two threads,
// even on an idle machine.
func TestReaderKeepsSpinningAfterBrieflySharingCPU(t *testing.T) {
	withProcessors(t, 2, func(t *testing.T) {
		l := &link{trip: 40 * time.Microsecond}
		c := New(l, nil).(*spinner)
		for i := range 551 {
			c.sharesCPU = func() bool { return i >= 500 && i < 550 }
			l.spun = 0
			if _, err := (expecting{c}).Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if l.spun != l.trip {
			t.Errorf("it spun for %v, want %v", l.spun, l.trip)
		}
	})
}
