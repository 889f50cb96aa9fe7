package discovery

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// script is a source that answers as it is told.
type script struct {
	mu   sync.Mutex
	list []string
	err  error
	hang bool
	asks []time.Time
}

func (s *script) Discover(ctx context.Context) ([]string, error) {
	s.mu.Lock()
	s.asks = append(s.asks, time.Now())
	list, err, hang := s.list, s.err, s.hang
	s.mu.Unlock()
	if hang {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return list, err
}

func (s *script) set(err error, list ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list, s.err = list, err
}

func (s *script) asked() []time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.asks)
}

// watched runs f beside a Watch in a bubble; got collects the lists.
func watched(t *testing.T, cfg Config, f func(s *script, got func() []string)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &script{}
		cfg.Source, cfg.Logger = s, slog.New(slog.DiscardHandler)
		var mu sync.Mutex
		var lists []string
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() {
			done <- Watch(ctx, cfg, func(l List) {
				mu.Lock()
				defer mu.Unlock()
				lists = append(lists, fmt.Sprint(l.Addresses, l.Stable))
			})
		}()
		f(s, func() []string {
			synctest.Wait()
			mu.Lock()
			defer mu.Unlock()
			got := lists
			lists = nil
			return got
		})
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Errorf("Watch = %v, want %v", err, context.Canceled)
		}
	})
}

func wantLists(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// Contact points trickle in: each list is told at once, and the last one again
// when it has not changed for the margin.
func TestStableMargin(t *testing.T) {
	watched(t, Config{Every: time.Second}, func(s *script, got func() []string) {
		time.Sleep(20 * time.Second)
		wantLists(t, "nothing found", got())
		s.set(nil, "b:1")
		time.Sleep(4 * time.Second)
		wantLists(t, "one", got(), "[b:1] false")
		s.set(nil, "b:1", "a:1", "b:1")
		time.Sleep(3 * time.Second)
		wantLists(t, "two, one of them twice", got(), "[a:1 b:1] false")
		time.Sleep(6 * time.Second)
		wantLists(t, "after the margin", got(), "[a:1 b:1] true")
		time.Sleep(time.Minute)
		wantLists(t, "at rest", got())
		s.set(nil)
		time.Sleep(time.Minute)
		wantLists(t, "an empty list", got())
		s.set(nil, "a:1")
		time.Sleep(20 * time.Second)
		wantLists(t, "one went", got(), "[a:1] false", "[a:1] true")
	})
}

// Failures leave the list, and the pause between looks grows to a bound.
func TestBackoff(t *testing.T) {
	watched(t, Config{Backoff: time.Second}, func(s *script, got func() []string) {
		s.set(nil, "a:1")
		time.Sleep(20 * time.Second)
		got()
		s.set(errors.New("no answer"))
		begin := len(s.asked())
		time.Sleep(10 * time.Minute)
		wantLists(t, "while it fails", got())
		asks := s.asked()[begin:]
		if n := len(asks); n < 18 || n > 40 {
			t.Errorf("asked %d times in ten minutes, want about one in 30 s", n)
		}
		for i, least := range []time.Duration{0, 800, 1600, 3200} {
			if i > 0 && asks[i].Sub(asks[i-1]) < least*time.Millisecond {
				t.Errorf("pause %d: got %s, want at least %dms", i, asks[i].Sub(asks[i-1]), least)
			}
		}
		s.set(nil, "a:1", "b:1")
		time.Sleep(time.Minute)
		wantLists(t, "when it works again", got(), "[a:1 b:1] false", "[a:1 b:1] true")
	})
}

func TestLookupIsBounded(t *testing.T) {
	watched(t, Config{Timeout: time.Second}, func(s *script, got func() []string) {
		s.mu.Lock()
		s.hang = true
		s.mu.Unlock()
		time.Sleep(10 * time.Second)
		if n := len(s.asked()); n < 3 {
			t.Errorf("asked %d times in 10 s, want the next look after a hanging one", n)
		}
		s.mu.Lock()
		s.hang, s.list = false, []string{"a:1"}
		s.mu.Unlock()
		time.Sleep(time.Minute)
		wantLists(t, "after that", got(), "[a:1] false", "[a:1] true")
	})
}

// sourceFunc is a Source.
type sourceFunc func() ([]string, error)

func (f sourceFunc) Discover(context.Context) ([]string, error) { return f() }

// watchFor runs a Watch for an hour of virtual time, and returns the lists and the failures.
func watchFor(t *testing.T, source sourceFunc) (lists []List, failures []error) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		cfg := Config{Source: source, Logger: slog.New(slog.DiscardHandler), Failed: func(err error) { failures = append(failures, err) }}
		_ = Watch(ctx, cfg, func(l List) { lists = append(lists, l) }) // the error is ctx's
	})
	return lists, failures
}

// TestSourcePanics: that is a look that failed. A node asks on a goroutine of its own, where
// the panic would end the process.
func TestSourcePanics(t *testing.T) {
	looks := 0
	lists, failures := watchFor(t, func() ([]string, error) {
		if looks++; looks == 1 {
			panic("no map")
		}
		return []string{"a:1"}, nil
	})
	if len(lists) != 2 || len(failures) != 2 || !strings.Contains(failures[0].Error(), "no map") {
		t.Errorf("got %v after the failures %v, want the list after the panic", lists, failures)
	}
}

// Failures that differ only in the local port count as the same failure.
func TestWatchLogsRepeatedFailureOnce(t *testing.T) {
	port := 40000
	_, failures := watchFor(t, func() ([]string, error) {
		port++
		return nil, fmt.Errorf("lookup a: read udp 10.0.0.1:%d->10.0.0.2:53: i/o timeout", port)
	})
	if len(failures) != 1 {
		t.Errorf("got %d failures told, want 1", len(failures))
	}
}

// TestWatchAcceptsMaximumInterval: the longest Duration is a usual way to say never.
func TestWatchAcceptsMaximumInterval(t *testing.T) {
	for _, every := range []time.Duration{math.MaxInt64, math.MaxInt64/2 + 1} {
		watched(t, Config{Every: every}, func(s *script, _ func() []string) {
			time.Sleep(time.Hour)
			if n := len(s.asked()); n != 1 {
				t.Errorf("every %v: got %d looks in an hour, want 1", every, n)
			}
		})
	}
}

// TestWatchBackoffDoesNotOverflow: doubling does not overflow into no pause, or a negative one.
func TestWatchBackoffDoesNotOverflow(t *testing.T) {
	w := watcher{cfg: Config{Backoff: math.MaxInt64, Logger: slog.New(slog.DiscardHandler), Failed: func(error) {}}}
	for i := range 20 {
		if pause := w.handleError(errors.New("no answer")); pause < maxBackoff/2 {
			t.Fatalf("failure %d: got a pause of %v, want about %v", i+1, pause, maxBackoff)
		}
	}
}

func TestWatchRefuses(t *testing.T) {
	for name, cfg := range map[string]Config{"no source": {}, "negative": {Source: Static{"a:1"}, Every: -1}} {
		if err := Watch(t.Context(), cfg, nil); !errors.Is(err, ErrConfig) {
			t.Errorf("%s: got %v, want %v", name, err, ErrConfig)
		}
	}
}

func TestNormalize(t *testing.T) {
	var many []string
	for i := range 100 {
		many = append(many, fmt.Sprintf("10.0.0.%d:7000", 199-i))
	}
	list, dropped, err := normalize(many)
	if err != nil || len(list) != Limit || dropped != 100-Limit || list[0] != "10.0.0.100:7000" {
		t.Errorf("got %d from %s, %d dropped, %v; want the %d lowest", len(list), list[0], dropped, err, Limit)
	}
	if list, _, err := normalize([]string{"a:1", " a:1", "b:1\r"}); err != nil || !slices.Equal(list, []string{"a:1", "b:1"}) {
		t.Errorf("with spaces around: got %q, %v, want a:1 and b:1", list, err)
	}
	for _, bad := range []string{"", "a", ":1", "a:0", "a:65536", "a:x", "a:1:2", "- a:1", "a b:1", "u@a:1", "a\xff:1", strings.Repeat("x", 600) + ":1"} {
		if _, _, err := normalize([]string{"a:1", bad}); !errors.Is(err, ErrBadList) {
			t.Errorf("%.20q: got %v, want %v", bad, err, ErrBadList)
		}
	}
}

func FuzzNormalize(f *testing.F) {
	f.Add("a:1\nb:1\na:1")
	f.Add("[::1]:5\n:1\nx")
	f.Fuzz(func(t *testing.T, text string) {
		list, err := readAddresses(strings.NewReader(text))
		if err != nil {
			return
		}
		got, _, err := normalize(list)
		if err == nil && (len(got) > Limit || len(slices.Compact(slices.Clone(got))) != len(got)) {
			t.Errorf("got %q, want at most %d, none twice", got, Limit)
		}
	})
}

// The pause after a failure does not count for the margin: nobody has seen the list meanwhile.
func TestMarginBeginsAgainAfterAFailure(t *testing.T) {
	watched(t, Config{Backoff: 20 * time.Second}, func(s *script, got func() []string) {
		s.set(nil, "a:1")
		for len(got()) == 0 {
			time.Sleep(100 * time.Millisecond)
		}
		s.set(errors.New("no answer"))
		time.Sleep(2 * time.Second)
		s.set(nil, "a:1")
		for looks := len(s.asked()); len(s.asked()) == looks; {
			time.Sleep(100 * time.Millisecond)
		}
		wantLists(t, "seen once more", got())
		time.Sleep(7 * time.Second)
		wantLists(t, "after the margin", got(), "[a:1] true")
	})
}

// TestWatchToleratesCallerModifyingList: one that is shuffled, say, still becomes stable.
func TestWatchToleratesCallerModifyingList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var stable []bool
		_ = Watch(ctx, Config{Source: Static{"a:1", "b:1"}, Logger: slog.New(slog.DiscardHandler)}, func(l List) { // the error is ctx's
			slices.Reverse(l.Addresses)
			stable = append(stable, l.Stable)
		})
		if want := []bool{false, true}; !slices.Equal(stable, want) {
			t.Errorf("got lists that are stable: %v, want %v", stable, want)
		}
	})
}

// slowSource takes 6 s while it is slow, as a resolver does whose first name server is silent.
type slowSource struct {
	slow    atomic.Bool
	timeout error
	limits  chan time.Duration
}

func (s *slowSource) Discover(ctx context.Context) ([]string, error) {
	deadline, _ := ctx.Deadline()
	s.limits <- time.Until(deadline)
	if s.slow.Load() {
		select {
		case <-time.After(6 * time.Second):
		case <-ctx.Done():
			return nil, s.timeout
		}
	}
	return []string{"a:1"}, nil
}

func TestOnlySlowDNSExtendsTheDefaultTimeout(t *testing.T) {
	const s = time.Second
	dnsTimeout := lookupError(&net.DNSError{IsTimeout: true}, "")
	for name, tt := range map[string]struct {
		timeout time.Duration
		err     error
		want    []time.Duration // the source is slow in the first three lookups
	}{
		"DNS":          {0, dnsTimeout, []time.Duration{5 * s, 25 * s, 25 * s, 25 * s, 5 * s}},
		"configured":   {5 * s, dnsTimeout, []time.Duration{5 * s, 5 * s, 5 * s, 5 * s, 5 * s}},
		"other source": {0, context.DeadlineExceeded, []time.Duration{5 * s, 5 * s, 5 * s, 5 * s, 5 * s}},
	} {
		synctest.Test(t, func(t *testing.T) {
			source := &slowSource{timeout: tt.err, limits: make(chan time.Duration, 1)}
			source.slow.Store(true)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go Watch(ctx, Config{Source: source, Timeout: tt.timeout, Logger: slog.New(slog.DiscardHandler)}, func(List) {})
			var got []time.Duration
			for i := range tt.want {
				got = append(got, <-source.limits)
				synctest.Wait()
				source.slow.Store(i < 2)
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("%s: got the limits %v, want %v", name, got, tt.want)
			}
		})
	}
}
