package member

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestNextUIDGrows(t *testing.T) {
	now := time.UnixMilli(1_700_000_000_000)
	first := NextUID(now, 0, 5)
	if got, want := first>>20, uint64(now.UnixMilli()); got != want {
		t.Errorf("got milliseconds %d, want %d", got, want)
	}
	if got := NextUID(now.Add(-time.Hour), first, 0); got <= first {
		t.Errorf("got %d after %d with the clock set back", got, first)
	}
	if got := NextUID(now, first, 0); got <= first {
		t.Errorf("got %d after %d in the same millisecond", got, first)
	}
}

func TestCompareAddress(t *testing.T) {
	// A port that is no number orders before all numbers.
	ordered := []string{"", "a", "a:x", "a:9", "a:10", "b:1", "nonsense"}
	for i, a := range ordered {
		for j, b := range ordered {
			got := CompareAddress(a, b)
			if (got < 0) != (i < j) || (got > 0) != (i > j) {
				t.Errorf("CompareAddress(%q, %q): got %d, want the sign of %d", a, b, got, i-j)
			}
		}
	}
}

// TestCompareAddressAgainstTheSlowPath compares the quick way with the plain one.
func TestCompareAddressAgainstTheSlowPath(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 3))
	draw := func() string {
		var b []byte
		for range r.IntN(9) {
			b = append(b, "ab.:::-+0012789"[r.IntN(15)])
		}
		return string(b)
	}
	for range 200_000 {
		a, b := draw(), draw()
		if got, want := CompareAddress(a, b), compareAddressSlow(a, b); got != want {
			t.Fatalf("CompareAddress(%q, %q): got %d, want %d", a, b, got, want)
		}
	}
}
