package ring_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
)

// withRemoteValue runs four nodes, and gives f a read at node 1 of a value that only the others have.
// A link carries 64 KiB in oneWay.
func withRemoteValue(t *testing.T, size int, oneWay time.Duration, f func(k kit, read func(time.Duration) error)) {
	run(t, 4, inMemory, func(k kit) {
		time.Sleep(20 * time.Second) // all ranges have moved
		for far := 2; far <= 4; far++ {
			k.Slow(1, far, oneWay)
		}
		key := ""
		for i, begun := 0, time.Now(); time.Since(begun) == 0; i++ { // a local read takes no time
			key = fmt.Sprint(i)
			k.get(1, key, "", ring.One)
		}
		k.put(2, key, strings.Repeat("x", size), ring.All)
		f(k, func(timeout time.Duration) error {
			ctx, cancel := context.WithTimeout(k.T.Context(), timeout)
			defer cancel()
			v, _, err := words.At(k.Node(1)).Get(ctx, key)
			if err == nil && len(v.GetValue()) != size {
				k.T.Errorf("got %d bytes, want %d", len(v.GetValue()), size)
			}
			return err
		})
	})
}

// TestBurstOfReads: replies that wait for a link are neither dropped nor asked for again.
func TestBurstOfReads(t *testing.T) {
	longtest.OrRace(t)
	for name, c := range map[string]struct {
		reads, size, senders int
		oneWay, timeout      time.Duration
	}{
		"more than the transport's queue": {120, 1e6, 1, time.Millisecond, time.Second},
		"slow links":                      {8, 1e6, 1, 50 * time.Millisecond, 5 * time.Second},
		"too small for digests":           {500, 15000, 3, 20 * time.Millisecond, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			withRemoteValue(t, c.size, c.oneWay, func(k kit, read func(time.Duration) error) {
				before := k.sent()
				k.atOnce(c.reads, func(int) error { return read(c.timeout) })
				time.Sleep(20 * time.Second)
				if times := float64(k.sent()-before) / float64(c.reads*c.size*c.senders); times > 1.2 {
					k.T.Errorf("the values were sent %.1f times", times)
				}
			})
		})
	}
}

// TestTooManyLargeReadsKeepTheirThroughput: the links carry 49 a second, and 200 are asked for.
func TestTooManyLargeReadsKeepTheirThroughput(t *testing.T) {
	longtest.Only(t)
	withRemoteValue(t, 4e5, 10*time.Millisecond, func(k kit, read func(time.Duration) error) {
		var done atomic.Int64
		seconds := longtest.Pick(1, 8)
		k.atOnce(200*seconds, func(i int) error {
			if time.Sleep(time.Duration(i) * 5 * time.Millisecond); read(2*time.Second) == nil {
				done.Add(1)
			}
			return nil
		})
		if want := int64(44 * seconds); done.Load() < want {
			k.T.Errorf("%d reads in over %d s, want at least %d", done.Load(), seconds, want)
		}
	})
}

// TestLargeReadsOutliveTheirSource: its window is full when it falls silent.
func TestLargeReadsOutliveTheirSource(t *testing.T) {
	withRemoteValue(t, 2e5, time.Millisecond, func(k kit, read func(time.Duration) error) {
		time.AfterFunc(20*time.Millisecond, func() { k.Cut(1, 2) })
		k.atOnce(200, func(int) error { return read(2 * time.Second) })
	})
}

// TestLargeReadsLeaveASlowSource: it keeps answering, but needs 6 s for its window.
func TestLargeReadsLeaveASlowSource(t *testing.T) {
	withRemoteValue(t, 2e5, time.Millisecond, func(k kit, read func(time.Duration) error) {
		time.AfterFunc(10*time.Millisecond, func() { k.Slow(1, 2, 100*time.Millisecond) })
		k.atOnce(80, func(int) error { return read(2 * time.Second) })
	})
}
