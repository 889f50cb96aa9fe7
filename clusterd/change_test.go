package clusterd

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/seedjoin/member"
)

// Between a node that knows of a change and one before or after it, each waits for longer
// than the other holds a lease, and hears of it before it suspects it.
func TestNextTimingIsSafeWithOldAndNewTiming(t *testing.T) {
	presets := []engine.Timing{engine.Fast(), engine.Lan(), engine.Wan()}
	for _, from := range presets {
		for _, to := range presets {
			both := jointTiming(from, to)
			for _, alone := range []engine.Timing{from, to} {
				for _, pair := range [][2]engine.Timing{{both, alone}, {alone, both}, {both, both}} {
					holds, waits := pair[0], pair[1]
					if max(waits.LeaseFor, waits.LeaseOfOthers) < holds.LeaseFor {
						t.Errorf("a lease of %v meets a wait for %v", holds.LeaseFor, max(waits.LeaseFor, waits.LeaseOfOthers))
					}
					if waits.Accuse <= 2*holds.Heartbeat {
						t.Errorf("heartbeats each %v meet suspicion after %v", holds.Heartbeat, waits.Accuse)
					}
				}
			}
		}
	}
}

// Two sides of a cut never both go on, whatever each has of a change.
func TestNextDowningPreventsSplitBrain(t *testing.T) {
	var members []member.Entry
	for i := range 5 {
		members = append(members, member.Entry{
			Address: fmt.Sprintf("n%d:1", i), UID: 1, Status: member.Up, UpNumber: uint64(5 - i),
		})
	}
	side := func(s downing.Strategy, mask int) bool {
		return s.Quorum(members, func(n member.Node) bool { return mask&(1<<(n.Address[1]-'0')) != 0 })
	}
	all := []downing.Strategy{downing.KeepMajority{}, downing.KeepOldest{}, downing.KeepReferee{Address: "n2:1"}, downing.StaticQuorum{Size: 4}, downing.DownAll{}}
	for _, from := range all {
		for _, to := range all {
			both := jointStrategy{from, to}
			for mask := range 1 << 5 {
				for _, alone := range []downing.Strategy{from, to, both} {
					if side(both, mask) && side(alone, ^mask) {
						t.Errorf("%v and %v: both sides of the cut %05b go on", both, alone, mask)
					}
				}
			}
			if !side(both, 1<<5-1) {
				t.Errorf("%v: all together are no quorum", both)
			}
		}
	}
}

// A change needs both rolls: a node that brings it at once is refused.
func TestSafetySettingsNeedTwoRollingRestarts(t *testing.T) {
	value := func(c Config, key string) string {
		c = c.withDefaults()
		for _, s := range c.settings() {
			if s.Key == key {
				return s.Value
			}
		}
		return ""
	}
	c := Config{Timing: engine.Fast(), NextTiming: engine.Lan(), NextDowning: downing.KeepOldest{}}
	for key, want := range map[string]string{
		"timing.lease": "800ms", "next.timing.lease": "2s", "downing": "keep-majority", "next.downing": "keep-oldest",
	} {
		if got := value(c, key); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	if got := value(Config{}, "next.timing.lease"); got != "" {
		t.Errorf("without a change next.timing.lease is %q", got)
	}
}

// TestTimingsTooFarApart: from Wan to Fast, leases would run out between the heartbeats of older nodes.
func TestTimingsTooFarApart(t *testing.T) {
	presets := []engine.Timing{engine.Fast(), engine.Lan(), engine.Wan()}
	for i, from := range presets {
		for j, to := range presets {
			c, refused := Config{Timing: from, NextTiming: to}, false
			c.checkMembership(func(string, ...any) { refused = true })
			if want := i-j == 2; refused != want {
				t.Errorf("heartbeats from %v to %v: refused %v, want %v", from.Heartbeat, to.Heartbeat, refused, want)
			}
		}
	}
}
