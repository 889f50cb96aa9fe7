package seedjoin

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// MaxSeeds is the maximum number of seeds. Every process probes every seed, so a long list adds
// traffic without benefit. Three to five seeds are typical.
const MaxSeeds = 64

// Config configures a [Machine]. [New] makes a copy of it.
type Config struct {
	// Self is the advertised address and UID of this incarnation. It is required.
	Self member.Node
	// Info is the metadata that this node publishes when it joins.
	Info member.Info
	// Name is the cluster's name. It is required.
	Name string
	// Seeds lists the configured seed addresses, starting with the first seed. It may refer to this
	// node by an address other than the advertised one.
	Seeds []string
	// Symmetric allows any seed, not only the first, to form a cluster. Among the seeds that reach
	// a majority, the one with the lowest address forms it.
	Symmetric bool
	// Expect is the number of seeds in a complete list, for lists supplied by the [Seeds] input.
	// Majorities are computed over at least this many seeds. It requires Symmetric.
	Expect int
	// Contacts lists additional addresses to probe, such as members of a previously known cluster.
	// They do not vote.
	Contacts []string
	// Shun identifies a dissolved cluster that this process has just left, if any. That cluster is
	// ignored for the duration GiveUp.
	Shun member.Identity
	// Former describes the cluster that removed the previous incarnation, if any.
	Former Former
	// ReportOnly disables automatic merging. Separate clusters are reported, and merge only when an
	// operator requests a [Dissolve].
	ReportOnly bool
	// Leased indicates that leases come from an external store, so that losing one implies nothing
	// about the other members.
	Leased bool
	// Durable indicates that this process holds durable data. Its cluster then joins another only
	// when an operator requests a [Dissolve].
	Durable bool
	// FoundAlone lets the first seed form a cluster even if a majority of the seeds does not
	// respond, and without waiting for one that only completes handshakes. It overrides rule S1.
	// It is required if Seeds is empty and Expect is zero.
	FoundAlone bool
	// Found is how long a first seed collects replies before it forms a cluster (T_found in
	// protocol.md). The default is 3 s.
	Found time.Duration
	// Retry is the interval between join attempts. The default is 500 ms.
	Retry time.Duration
	// GiveUp is how long a report of an existing cluster prevents this process from forming a new
	// one. The default is 10 times Found.
	GiveUp time.Duration
	// Rand generates jitter and the ClusterID. It is required, and the machine takes ownership of
	// it. Outside tests it must be seeded randomly.
	Rand *rand.Rand
	// Settings are compared, key by key, with those of each joining node.
	Settings []Setting
	// Stores identifies this process's data. The process does not join a cluster with different
	// data. See [SetStores].
	Stores Stores
	// Versions is the range of protocol versions that this node supports. The default is every
	// version that this build supports.
	Versions Versions
	// Without lists disabled protocol rules. Only the simulator sets it.
	Without DisabledRules
	// Views provides engine state that [Standing] does not include. If nil, a quorum is taken to
	// need at least half of the voters, and no view is undecided.
	Views Views
}

// DisabledRules says which rules of protocol.md are disabled. The simulator disables one at a time, to show
// that its invariants detect a missing rule.
type DisabledRules struct{ S1Silence, S2Promise, S3Invite, S4Names, S5Void bool }

// Views gives access to the newest decided view and a later acknowledged one, which others may know
// to be decided. The machine calls it from its own methods, while it is a member.
type Views interface {
	// Quorum reports whether the nodes for which have returns true form a quorum of either view.
	Quorum(have func(member.Node) bool) bool
	// Removes reports whether n is in the decided view and not in the acknowledged one.
	Removes(n member.Node) bool
}

// withDefaults returns a copy with its own slices and every zero replaced.
func (c Config) withDefaults() Config {
	c.Found = cmp.Or(c.Found, 3*time.Second)
	c.Retry = cmp.Or(c.Retry, 500*time.Millisecond)
	c.GiveUp = cmp.Or(c.GiveUp, 10*c.Found)
	c.Versions = cmp.Or(c.Versions, Versions{Min: member.MinProtocol, Max: member.Protocol})
	c.Seeds = slices.Clone(c.Seeds)
	c.Contacts = slices.Clone(c.Contacts)
	c.Former.Voters = slices.Clone(c.Former.Voters)
	c.Settings = slices.Clone(c.Settings)
	slices.SortFunc(c.Settings, func(a, b Setting) int { return cmp.Compare(a.Key, b.Key) })
	return c
}

// validate reports every fault at once.
func (c Config) validate() error {
	var faults []error
	fault := func(bad bool, format string, args ...any) {
		if bad {
			faults = append(faults, fmt.Errorf("seedjoin: "+format, args...))
		}
	}
	fault(c.Self.Address == "", "Self has no address")
	fault(c.Self.UID == 0, "Self has no UID")
	fault(c.Name == "", "Name is empty")
	fault(c.Rand == nil, "Rand is missing")
	fault(len(c.Seeds) == 0 && !c.FoundAlone && c.Expect == 0, "Seeds is empty, and neither FoundAlone nor Expect is set: this node could neither join nor form a cluster")
	fault(c.Expect < 0 || c.Expect > MaxSeeds, "Expect is %d, want at most %d", c.Expect, MaxSeeds)
	fault(c.Expect > 0 && !c.Symmetric, "Expect is set without Symmetric: a changing list has no first seed")
	fault(len(c.Contacts) > maxLearnedContacts, "%d Contacts, at most %d are allowed", len(c.Contacts), maxLearnedContacts)
	fault(len(c.Seeds) > MaxSeeds, "%d seeds, at most %d are allowed", len(c.Seeds), MaxSeeds)
	fault(slices.Contains(c.Seeds, ""), "Seeds has an empty address")
	fault(c.Found < 0, "Found is negative: %s", c.Found)
	fault(c.Retry < 0, "Retry is negative: %s", c.Retry)
	fault(c.GiveUp < 0, "GiveUp is negative: %s", c.GiveUp)
	fault(c.Versions.Min > c.Versions.Max, "Versions has Min %d greater than Max %d", c.Versions.Min, c.Versions.Max)
	for i := 1; i < len(c.Settings); i++ {
		fault(c.Settings[i].Key == c.Settings[i-1].Key, "Settings has %q twice", c.Settings[i].Key)
	}
	return errors.Join(faults...)
}
