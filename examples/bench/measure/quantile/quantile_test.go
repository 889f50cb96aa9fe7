package quantile

import (
	"testing"
	"time"
)

func TestOf(t *testing.T) {
	list := []time.Duration{5, 3, 1, 4, 2}
	for q, want := range map[float64]time.Duration{0: 1, 0.5: 3, 0.99: 5, 1: 5} {
		if got := Of(list, q); got != want {
			t.Errorf("%g: got %d, want %d", q, got, want)
		}
	}
	if got := Of(nil, 0.5); got != 0 {
		t.Errorf("of nothing: got %d, want 0", got)
	}
}
