package ownership

import (
	"maps"
	"slices"

	"github.com/pando-go/pando/seedjoin/member"
)

// Host is a member of the active view that has this backend.
type Host struct {
	member.Node
	Leaving bool
}

// Report is what a host tells all others, periodically and after each change. It travels as JSON.
type Report struct {
	// Seq grows with each report and each claim of the host.
	Seq uint64 `json:"seq"`
	// Runs holds the run of each shard that the host serves, or 0 while it is claiming the shard.
	Runs map[int]uint64 `json:"runs"`
	// Unavailable means that the host wants no shards, because it cannot renew its lease, is not fit, or is
	// not admitted as a host.
	Unavailable bool `json:"unavailable,omitempty"`
	// Passive means that the node never serves a shard, because it has no handlers or runs another program.
	Passive bool `json:"passive,omitempty"`
	// Finished means that the host is leaving, and will never serve a shard again.
	Finished bool `json:"finished,omitempty"`
	// Renewed is the view in which the host began its latest renewal of the lease; see [Missing].
	Renewed uint64 `json:"renewed,omitempty"`
}

// Claim is what a shard's row says about its latest owner.
type Claim struct {
	Tenure int64 // see [Lease.Tenure]
	Node   member.Node
	View   uint64 // the node's view when it claimed
	Seq    uint64 // see [Report]
}

// Table is one incarnation's knowledge of who should serve each shard, and who does.
type Table struct {
	self    member.Node
	view    uint64
	hosts   []Host
	own     Report
	reports map[member.Node]Report // of the others
	planned []member.Node
	changed bool
}

// NewTable returns the table of a node that has no view yet.
func NewTable(self member.Node, shards int) *Table {
	return &Table{self: self, own: Report{Runs: map[int]uint64{}}, reports: map[member.Node]Report{}, planned: make([]member.Node, shards)}
}

// Self returns the table's node.
func (t *Table) Self() member.Node { return t.self }

// Hosts returns the hosts of the view. The caller must not modify them.
func (t *Table) Hosts() []Host { return t.hosts }

// SetView adopts an active view. All nodes must list its hosts in the same order. A host that joins
// later than this node counts as unavailable until it reports, so that no run ends for one that is not fit.
func (t *Table) SetView(number uint64, hosts []Host) {
	for _, h := range hosts {
		if _, reported := t.reports[h.Node]; !reported && t.isHost(t.self) && !t.isHost(h.Node) {
			t.reports[h.Node] = Report{Unavailable: true}
		}
	}
	t.view, t.hosts, t.changed = number, hosts, true
	maps.DeleteFunc(t.reports, func(n member.Node, _ Report) bool { return !t.isHost(n) })
	t.plan()
}

// SetUnavailable sets [Report.Unavailable].
func (t *Table) SetUnavailable(unavailable bool) {
	if t.own.Unavailable != unavailable {
		t.own.Unavailable, t.changed = unavailable, true
		t.plan()
	}
}

// SetRenewed sets [Report.Renewed].
func (t *Table) SetRenewed(view uint64) {
	if t.own.Renewed != view {
		t.own.Renewed, t.changed = view, true
	}
}

// SetPassive sets [Report.Passive].
func (t *Table) SetPassive() {
	if !t.own.Passive {
		t.own.Passive, t.changed = true, true
	}
}

// IsPassive reports whether a node is known to be passive.
func (t *Table) IsPassive(n member.Node) bool { return t.reportOf(n).Passive }

// Hostless returns the number of the view if all its hosts are passive, and otherwise 0.
func (t *Table) Hostless() uint64 {
	if slices.ContainsFunc(t.hosts, func(h Host) bool { return !t.IsPassive(h.Node) }) {
		return 0
	}
	return t.view
}

// Receive takes another host's report, which may be late or repeated.
func (t *Table) Receive(from member.Node, r Report) {
	old := t.reports[from]
	if r.Seq <= old.Seq {
		return
	}
	t.reports[from] = r
	if r.Unavailable != old.Unavailable {
		t.plan()
	}
}

// Changed reports whether the other hosts need a new report.
func (t *Table) Changed() bool { return t.changed }

// Report returns a new report for the other hosts.
func (t *Table) Report() Report {
	t.own.Seq++
	t.changed = false
	r := t.own
	r.Runs, r.Finished = maps.Clone(r.Runs), t.Finished()
	return r
}

// Planned returns the host that should serve a shard, or the zero node if none can.
func (t *Table) Planned(shard int) member.Node { return t.planned[shard] }

// Primary returns the host that is known to serve a shard, and its run, which is 0 if there is none.
func (t *Table) Primary(shard int) (primary member.Node, run uint64) {
	for _, h := range t.hosts {
		if r := t.reportOf(h.Node).Runs[shard]; r > run {
			primary, run = h.Node, r
		}
	}
	return primary, run
}

// Wanted returns the shards that this node should try to claim.
func (t *Table) Wanted() (shards []int) {
	for shard := range t.planned {
		if t.wants(shard) {
			shards = append(shards, shard)
		}
	}
	return shards
}

func (t *Table) wants(shard int) bool {
	_, run := t.Primary(shard)
	_, claiming := t.own.Runs[shard]
	return t.planned[shard] == t.self && run == 0 && !claiming
}

// Claim returns the claim with which this node may replace the one that it has read, unless that
// one's node may still be serving. The caller must then call Serve or Drop.
func (t *Table) Claim(shard int, read Claim, tenure int64) (_ Claim, ok bool) {
	if !t.wants(shard) || read.Tenure == tenure && !t.hasEnded(shard, read) {
		return Claim{}, false
	}
	t.own.Seq++
	t.own.Runs[shard] = 0
	return Claim{tenure, t.self, t.view, t.own.Seq}, true
}

// hasEnded reports whether a claim's node is certain not to serve under it, now or later.
func (t *Table) hasEnded(shard int, c Claim) bool {
	switch {
	case c.Node == t.self:
		return true
	case !t.isHost(c.Node): // a view becomes active only after the leases of removed members have expired
		return c.View <= t.view
	}
	r := t.reports[c.Node]
	_, holds := r.Runs[shard]
	return r.Seq > c.Seq && !holds
}

// Serve records that the database has accepted this node's claim.
func (t *Table) Serve(shard int, run uint64) { t.own.Runs[shard], t.changed = run, true }

// Drop records that this node has stopped serving a shard, or has given up its claim.
func (t *Table) Drop(shard int) {
	delete(t.own.Runs, shard)
	t.changed = true
}

// Finished reports whether this node is leaving and has handed over all its shards.
func (t *Table) Finished() bool {
	return len(t.own.Runs) == 0 && slices.Contains(t.hosts, Host{t.self, true})
}

// AllFinished reports whether no host of the returned view will serve again.
func (t *Table) AllFinished() (view uint64, ok bool) {
	return t.view, t.Finished() && !slices.ContainsFunc(t.hosts, func(h Host) bool { return h.Node != t.self && !t.reports[h.Node].Finished })
}

func (t *Table) isHost(n member.Node) bool {
	return slices.ContainsFunc(t.hosts, func(h Host) bool { return h.Node == n })
}

func (t *Table) reportOf(n member.Node) Report {
	if n == t.self {
		return t.own
	}
	return t.reports[n]
}

func (t *Table) plan() { t.planned = place(len(t.planned), t.Candidates()) }

// Candidates returns the hosts that want shards.
func (t *Table) Candidates() (candidates []member.Node) {
	for _, h := range t.hosts {
		if !h.Leaving && !t.reportOf(h.Node).Unavailable {
			candidates = append(candidates, h.Node)
		}
	}
	return candidates
}
