package membership

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	gossipkind "github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/proposal"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config describes one engine. Self and Rand are required; other zero values
// are good defaults.
type Config struct {
	Self   member.Node   // this incarnation; its UID from member.NextUID
	Info   member.Info   // this node's metadata; Protocol 0 = that of this build, Finalized 0 = it requires no version
	Timing engine.Timing // zero = Lan
	Rand   *rand.Rand    // all random choices; owned by the engine from then on

	// MinMembers is how many members must have arrived before joiners become Up and placement
	// starts; 0 = 1. The first member is Up at once, because a view needs a voter. The leader's
	// value counts, so it should be the same on all nodes.
	MinMembers int
	// MinByRole is MinMembers for each role. A role that is not listed has no minimum.
	MinByRole map[string]int
	// Downing tells which voters of a view decide the next one and so which side of a partition
	// survives; nil = downing.KeepMajority. Must be the same on all nodes.
	Downing downing.Strategy
	// FinalizeUpgrades makes a leader [Finalize] each protocol version that all members speak. A
	// cluster that this node forms then requires this node's version.
	FinalizeUpgrades bool
	// Gossip is how news is spread; zero = gossipkind.ByDelegate. Should be the same
	// on all nodes.
	Gossip gossipkind.Kind
	// Without takes rules of the protocol out. The simulator uses it to prove that its invariants
	// can fail.
	Without rules.Set
	// Detector creates the failure detector for one observed node, whose answers are expected from
	// now on; nil = phi.New with the values of Timing.
	Detector func(now time.Duration) Detector
	// Fanout is k, the number of peers that a node forwards news to in one step. It is also the
	// branching factor of the broadcast tree; 0 = gossip.DefaultFanout.
	Fanout int
	// MaxMessage is the approximate size in bytes at which facts and views are split; 0 = 64 KiB,
	// at least 1 KiB. A broadcast that admits members may be four times as large. One that removes
	// members is never split, and takes some 70 bytes for each.
	MaxMessage int

	minimums proposal.Minimums // MinMembers and MinByRole, the latter sorted by role
}

// validated returns the config with its defaults filled in, or every fault.
func (c Config) validated() (Config, error) {
	var faults []error
	if err := c.Self.Validate(); err != nil {
		faults = append(faults, fmt.Errorf("engine: Self: %w", err))
	}
	if c.Rand == nil {
		faults = append(faults, errors.New("engine: Rand is required"))
	}
	c.Info = c.Info.Canonical()
	c.Info.Protocol = cmp.Or(c.Info.Protocol, member.Protocol)
	if c.Info.Finalized > c.Info.Speaks() {
		faults = append(faults, fmt.Errorf("engine: Info: protocol version %d is finalized, but this node supports versions up to %d", c.Info.Finalized, c.Info.Speaks()))
	}
	if err := c.Info.Validate(); err != nil {
		faults = append(faults, fmt.Errorf("engine: Info: %w", err))
	}
	c.Timing = cmp.Or(c.Timing, engine.Lan())
	faults = append(faults, validateTiming(&c.Timing)...)
	if c.MinMembers < 0 || c.Fanout < 0 {
		faults = append(faults, errors.New("engine: MinMembers and Fanout must not be negative"))
	}
	c.MaxMessage = cmp.Or(c.MaxMessage, gossip.MaxFacts)
	if c.MaxMessage < 1<<10 {
		faults = append(faults, fmt.Errorf("engine: MaxMessage is %d, want at least 1 KiB", c.MaxMessage))
	}
	c.minimums = proposal.Minimums{{Count: max(1, c.MinMembers)}}
	for _, role := range slices.Sorted(maps.Keys(c.MinByRole)) {
		if c.MinByRole[role] < 0 {
			faults = append(faults, fmt.Errorf("engine: MinByRole[%q] must not be negative", role))
		}
		c.minimums = append(c.minimums, proposal.Minimum{Role: role, Count: c.MinByRole[role]})
	}
	c.Downing = cmp.Or[downing.Strategy](c.Downing, downing.KeepMajority{})
	return c, errors.Join(faults...)
}

// maxDuration limits each duration of a Timing. The engine multiplies them, and a timeout that
// overflows expires at once: a value meant as "never" would remove members without any wait.
const maxDuration = 365 * 24 * time.Hour

func validateTiming(t *engine.Timing) []error {
	var faults []error
	for _, f := range []struct {
		name     string
		d        time.Duration
		optional bool
	}{
		{"Gossip", t.Gossip, false}, {"Heartbeat", t.Heartbeat, false}, {"Accuse", t.Accuse, false},
		{"StableAfter", t.StableAfter, false}, {"LeaseFor", t.LeaseFor, false}, {"Retry", t.Retry, false},
		{"Leave", t.Leave, false}, {"Tombstones", t.Tombstones, false},
		{"Probe", t.Probe, true}, {"Deviation", t.Deviation, true}, {"Pause", t.Pause, true}, {"Mend", t.Mend, true},
		{"Found", t.Found, true}, {"GiveUp", t.GiveUp, true}, {"WeaklyUp", t.WeaklyUp, true},
	} {
		switch {
		case f.d > maxDuration:
			faults = append(faults, fmt.Errorf("engine: Timing.%s is %v, want at most %v", f.name, f.d, maxDuration))
		case f.d <= 0 && !f.optional:
			faults = append(faults, fmt.Errorf("engine: Timing.%s is %v, want more than 0", f.name, f.d))
		}
	}
	fault := func(bad bool, format string, args ...any) {
		if bad {
			faults = append(faults, fmt.Errorf("engine: Timing."+format, args...))
		}
	}
	fault(t.Accuse > 0 && t.Accuse <= 2*t.Heartbeat, "Accuse is %v, want more than two heartbeats of %v", t.Accuse, t.Heartbeat)
	fault(t.Probe < 0 || t.Probe >= t.Accuse && t.Accuse > 0, "Probe is %v, want less than Accuse of %v", t.Probe, t.Accuse)
	fault(t.Mend < 0, "Mend is %v, must not be negative", t.Mend)
	fault(t.LeaseFor > 0 && t.LeaseFor < 4*t.Heartbeat, "LeaseFor is %v, want at least four heartbeats of %v", t.LeaseFor, t.Heartbeat)
	fault(!(t.Drift >= 0 && t.Drift <= 0.5), "Drift is %v, want 0 to 0.5", t.Drift)
	return faults
}
