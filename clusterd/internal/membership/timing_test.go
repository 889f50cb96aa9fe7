package membership

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestTimingRejectsOverflowingDurations: a stable time without an end would have overflowed, and the
// unreachable would have been removed at once.
func TestTimingRejectsOverflowingDurations(t *testing.T) {
	const never = time.Duration(math.MaxInt64)
	for name, set := range map[string]func(*engine.Timing){
		"StableAfter": func(t *engine.Timing) { t.StableAfter = never },
		"LeaseFor":    func(t *engine.Timing) { t.LeaseFor = never },
		"Accuse":      func(t *engine.Timing) { t.Accuse = never },
		"Mend":        func(t *engine.Timing) { t.Mend = never },
	} {
		timing := engine.Lan()
		set(&timing)
		_, err := New(Config{Self: member.Node{Address: "a:1", UID: 1}, Rand: rand.New(rand.NewPCG(1, 1)), Timing: timing})
		if want := "Timing." + name + " is "; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q in it", err, want)
		}
	}
}

// With a drift that is no number nobody would wait for the lease of a removed node to end.
func TestDriftIsANumber(t *testing.T) {
	timing := engine.Lan()
	if timing.Drift = math.NaN(); len(validateTiming(&timing)) == 0 {
		t.Error("a drift of NaN is accepted")
	}
}
