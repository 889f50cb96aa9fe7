package ring_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
)

// TestScanOfASparseTable counts round trips and messages. One row is too large to be read ahead.
func TestScanOfASparseTable(t *testing.T) {
	run(t, 3, shortGrace(), func(k kit) {
		const oneWay = 12 * time.Millisecond
		k.put(1, "small", "x", ring.All)
		k.put(1, "large", strings.Repeat("x", 100<<10), ring.All)
		k.Slow(1, 2, oneWay)
		k.Slow(1, 3, oneWay)
		begun, before := time.Now(), k.Node(1).TransportStats().Sent
		rows := len(k.scan(1))
		trips, messages := int(time.Since(begun)/(2*oneWay)), k.Node(1).TransportStats().Sent-before
		if rows != 2 || trips > 20 || messages > 100 {
			k.T.Errorf("got %d rows in %d round trips and %d messages, want 2 in at most 20 and 100", rows, trips, messages)
		}
	})
}

func TestPageEndsBeforeItsDeadline(t *testing.T) {
	withLatency(t, 50*time.Millisecond, func(k kit) {
		found := 0
		for q, more := (ring.Tokens{EndEarly: true}), true; more; more = q.From != "" {
			ctx, cancel := context.WithTimeout(k.T.Context(), 500*time.Millisecond)
			rows, next, err := words.At(k.Node(1)).Page(ctx, q)
			if cancel(); err != nil {
				k.T.Fatal(err)
			}
			q.From, found = next, found+len(rows)
		}
		if found != 1 {
			k.T.Errorf("got %d rows, want 1", found)
		}
	})
}

// TestPageUsesItsWholeDeadline: callers may take a short page for the last one.
func TestPageUsesItsWholeDeadline(t *testing.T) {
	withLatency(t, 50*time.Millisecond, func(k kit) {
		begun := time.Now()
		k.scan(1)
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Since(begun)*3/2)
		defer cancel()
		if rows, next, err := words.At(k.Node(1)).Page(ctx, ring.Tokens{}); len(rows) != 1 || next != "" || err != nil {
			k.T.Errorf("got %d rows, cursor %q, %v; want 1 row and no cursor", len(rows), next, err)
		}
	})
}
