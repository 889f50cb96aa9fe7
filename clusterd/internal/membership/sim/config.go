package sim

import (
	"cmp"
	"io"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
)

// Config describes one simulated world. The zero value is a world without
// seed nodes on a good local network.
type Config struct {
	Seed   uint64        // everything random is drawn from it
	Name   string        // the default cluster name of nodes; "" = "sim"
	Seeds  []int         // node ids of the seed list, the first seed first
	Timing engine.Timing // of all nodes; zero = engine.Lan
	Link   Link          // every link that SetLink does not change; zero = 0.2 to 2 ms, no faults
	Tail   int           // how many events a failure shows; 0 = 80

	// Downing is the strategy of all nodes; nil = keep-majority.
	Downing downing.Strategy

	Timeout    time.Duration // time until a packet on a cut link is reported as failed; 0 = 1 s
	Drain      time.Duration // how long a leaving node takes to hand off; 0 = 200 ms
	Fanout     int           // number of peers that get an update in one gossip round; 0 = the engine's default
	MinMembers int           // number of members required before joining nodes become Up; 0 = 1
	MaxMessage int           // about how many bytes a message may have; 0 = the engine's default

	Rejoin time.Duration // delay before a removed node restarts, unless it was leaving; 0 = it stays stopped
	Skew   time.Duration // clocks of nodes differ by up to this at the start; 0 = not at all
	Drift  float64       // clocks run fast or slow by up to this fraction; the protocol assumes at most 0.05

	// Symmetric lets any seed form the cluster, not only the first.
	Symmetric bool

	// ReportIslands makes nodes report a separate cluster of their name without joining it.
	ReportIslands bool

	// Sealed checks that nobody writes to a packet once it was sent: real packets are copied by the
	// network, simulated ones are shared. It is slow.
	Sealed bool

	// Without disables rules of the protocol, which should make an invariant fail.
	Without rules.Set

	// Watch limits the per-member checks of snapshots to nodes whose id it divides. 0 checks all
	// nodes, and keeps events for scripts to print. It is for clusters of thousands, where the
	// checks would cost more than the run. Decided views are still checked on every node.
	Watch int

	// New makes the machine of a node; nil = a core.Core. Tests of the
	// simulator itself put simpler ones here.
	New func(core.Config) (Machine, error)

	// Seen is called for each change of a node's snapshot and each action of the simulator. It may
	// be nil.
	Seen func(Sight)

	// Transcript receives every event as a line of text, packets in full; nil
	// = none. It is slow: a run's Hash tells two runs apart without it.
	Transcript io.Writer
}

// Link is the quality of one direction between two nodes.
type Link struct {
	Min, Max  time.Duration // delay, drawn evenly between them
	Loss      float64       // fraction of the packets that are silently dropped, 0 to 1
	Duplicate float64       // fraction of the packets that arrive twice; the duplicate is delayed by up to 100 times Max
	Reorder   float64       // fraction of the packets that may overtake earlier ones
}

// defaultLink is the link of a quiet local network.
var defaultLink = Link{Min: 200 * time.Microsecond, Max: 2 * time.Millisecond}

func (c Config) withDefaults() Config {
	c.Name = cmp.Or(c.Name, "sim")
	c.Link = cmp.Or(c.Link, defaultLink)
	c.Tail = cmp.Or(c.Tail, 80)
	c.Timeout = cmp.Or(c.Timeout, time.Second)
	c.Drain = cmp.Or(c.Drain, 200*time.Millisecond)
	return c
}
