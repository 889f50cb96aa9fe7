package rules

import (
	"errors"
	"fmt"
	"strings"
)

// Rule is one ingredient of the protocol. The constants are listed by [All].
type Rule uint8

// The rules, in the order of the protocol page. Each comment says what happens without the rule.
const (
	_ Rule = iota
	// V1: a view lists only those that it removes itself.
	V1Removed
	// V2: a new leader proposes without asking the voters what they know.
	V2Read
	// V2: a view that promises show is not finished before another is proposed.
	V2Finish
	// V3: a voter acknowledges terms that are lower than it promised.
	V3Promise
	// V3: a leader decides by its own acknowledgement alone.
	V3Quorum
	// V3: a quorum of the voters that the leader can reach is enough.
	V3Voters
	// V3: a view adds more members than the one before has voters.
	V3Size
	// V4: a view is active as soon as it is decided.
	V4All
	// V4: a leader does not wait for the lease of a removed member to end.
	V4Wait
	// V4: a leader that removes a member waits for half as long as it must.
	V4Half
	// V4: the wait is left out though the removed was answered recently.
	V4Quiet
	// V4: the wait is left out though the view before was decided just now.
	V4Base
	// V4: the wait is left out though those who are removed could support each
	// other without anybody who was asked.
	V4Quorum
	// V5: users are shown views that are decided but not active.
	V5Active
	// L1: any heartbeat is an answer, whether it echoes a stamp or not.
	L1Echo
	// L2: a voter with a newer view still supports the lease of a node that lacks it.
	L2Newer
	// L2: a member that an acknowledged view removes is still answered.
	L2Removed
	// L3: the lease counts from when an answer arrived.
	L3Stamp
	// L3: a voter without a lease passes one on.
	L3Relay
	// L3: the quorum of a view that was acknowledged and is not known to be
	// decided is not asked for.
	L3Later
	// A node that gets the lease outside the cluster goes on although a former holder may have
	// decided what it does not know.
	LeaseNote
	// A new holder of the external lease does not wait for relayed leases to expire if the removed
	// members are silent.
	LeaseWait
	// L4: a node that has said that it drained still has a lease.
	L4Drained
	// L5: a node that has a lease does not look at the clock before it begins something.
	L5Clock
	// One suspecting member makes a member unreachable.
	Accusers
	// SWIM: a node that is silent is suspected though others reach it.
	Probes
	// Tombstones are pruned by age, and no low watermark keeps the dead out.
	Floor
	// The UIDs of an address do not grow.
	Growing
	// S1: silence is taken for "no cluster".
	S1Silence
	// S2: a vote is given to every candidate that asks.
	S2Promise
	// S3: nobody invites the seeds.
	S3Invite
	// S4: a node that has no lease does not name its cluster.
	S4Names
	// S5: nobody gives up a cluster that lost its quorum in restarts.
	S5Void

	ruleLimit
)

// ruleInfo is what is known of a rule: its name in scripts and the invariant that breaks without
// it.
var ruleInfo = [ruleLimit]struct{ name, breaks, text string }{
	V1Removed: {"V1-removed", "status", "a view lists the members that it and earlier views removed"},
	V2Read:    {"V2-read", "I2", "a new leader asks a quorum for the newest view before it proposes"},
	V2Finish:  {"V2-finish", "I2", "an acknowledged view is proposed again, unchanged, before any other"},
	V3Promise: {"V3-promise", "I2", "a voter acknowledges no lower term than it promised"},
	V3Quorum:  {"V3-quorum", "I4", "a quorum of the last view's voters decides"},
	V3Voters:  {"V3-voters", "I4", "the voters of the last decided view are counted, reachable or not"},
	V3Size:    {"V3-size", "I4", "a view at most doubles the number of voters"},
	V4All:     {"V4-all", "active", "a view is active when all its voters have acknowledged it"},
	V4Wait:    {"V4-wait", "I3", "a removal is active once the removed members' leases have expired"},
	V4Half:    {"V4-half", "I3", "the wait is T_f·(1+ρ)/(1−ρ)"},
	V4Quiet:   {"V4-quiet", "I3", "the wait is skipped only if no member has replied to a removed member for that long"},
	V4Base:    {"V4-base", "I3", "the wait is skipped only if the previous view was decided at least that long ago"},
	V4Quorum:  {"V4-quorum", "I3", "the wait is skipped only if the quiet members are a quorum of the previous view"},
	V5Active:  {"V5-active", "shown", "applications see a view only once it is active"},
	L1Echo:    {"L1-echo", "I3", "only an echo of the sender's own stamp counts as a reply"},
	L2Newer:   {"L2-newer", "I3", "a node with a newer view does not support the lease of a node that lacks it"},
	L2Removed: {"L2-removed", "I3", "a member that an acknowledged view removes gets no more heartbeat replies"},
	L3Stamp:   {"L3-stamp", "I3", "a lease counts from the holder's own send stamp"},
	L3Relay:   {"L3-relay", "I3", "only a voter with a lease relays it, and never beyond its expiry"},
	L3Later:   {"L3-later", "I3", "a lease needs a quorum of the decided view and of what was acknowledged after it"},
	LeaseNote: {"lease-note", "I3", "the holder of the external lease knows what earlier holders decided"},
	LeaseWait: {"lease-wait", "I3", "a new holder of the external lease waits for relayed leases to expire"},
	L4Drained: {"L4-drained", "I3", "a node that has reported that it is drained holds no lease"},
	L5Clock:   {"L5-clock", "I3", "a lease is checked against the real clock before any work starts"},
	Accusers:  {"accusers", "healthy", "min(3, 1 + heard) suspecting members make a member unreachable"},
	Probes:    {"probes", "healthy", "a silent member is probed indirectly before it is suspected"},
	Floor:     {"floor", "status", "tombstones last until a decided floor, which keeps older records out"},
	Growing:   {"growing", "healthy", "the UIDs of an address grow"},
	S1Silence: {"S1-silence", "one", "silence is not an answer: a cluster is formed only when a majority said no"},
	S2Promise: {"S2-promise", "one", "a seed that has voted for one candidate reports that candidate to the others"},
	S3Invite:  {"S3-invite", "one", "the monitor nodes of a cluster invite the seeds"},
	S4Names:   {"S4-names", "one", "a process without a lease names its cluster, so nobody forms another"},
	S5Void:    {"S5-void", "I8", "a cluster that has lost its quorum through restarts is declared lost"},
}

// All returns every rule, in the order of the protocol page.
func All() []Rule {
	all := make([]Rule, 0, ruleLimit-1)
	for r := Rule(1); r < ruleLimit; r++ {
		all = append(all, r)
	}
	return all
}

// String returns the name of the rule, as scripts and commands spell it.
func (r Rule) String() string {
	if r == 0 || r >= ruleLimit {
		return fmt.Sprintf("rule(%d)", uint8(r))
	}
	return ruleInfo[r].name
}

// Text returns what the rule says.
func (r Rule) Text() string { return ruleInfo[r].text }

// Breaks returns the name of the invariant that does not hold without the rule.
func (r Rule) Breaks() string { return ruleInfo[r].breaks }

// Set is what is taken out. The zero Set takes out nothing.
type Set struct{ bits uint64 }

// Of returns the set of some rules.
func Of(list ...Rule) (s Set) {
	for _, r := range list {
		s.bits |= 1 << r
	}
	return s
}

// Has reports whether a rule is taken out.
func (s Set) Has(r Rule) bool { return s.bits&(1<<r) != 0 }

// String returns the names of what is taken out, "" for nothing.
func (s Set) String() string {
	var names []string
	for _, r := range All() {
		if s.Has(r) {
			names = append(names, r.String())
		}
	}
	return strings.Join(names, " ")
}

// ErrUnknown is returned by [Parse] for a name that no rule has.
var ErrUnknown = errors.New("rules: no such rule")

// Parse returns the set of rules with these names, separated by blanks.
func Parse(names string) (Set, error) {
	var s Set
	for name := range strings.FieldsSeq(names) {
		r := byName(name)
		if r == 0 {
			return Set{}, fmt.Errorf("%w: %s", ErrUnknown, name)
		}
		s.bits |= 1 << r
	}
	return s, nil
}

func byName(name string) Rule {
	for _, r := range All() {
		if r.String() == name {
			return r
		}
	}
	return 0
}
