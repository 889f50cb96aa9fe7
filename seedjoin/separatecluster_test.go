package seedjoin

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// separateClustersWorld has two clusters: older of a, b, c and later of d, e, f. Each
// knows the seeds of the other; they hear of one another when the cut is healed.
func separateClustersWorld(t *testing.T, mods ...func(*Config)) (w *world, older, later []string) {
	t.Helper()
	w = newWorld(t, 1)
	w.separateClusters = true
	w.delay = 20 * time.Millisecond
	older = []string{a, b, c}
	later = []string{d, "127.0.0.1:7005", "127.0.0.1:7006"}
	seeds := []string{a, d}
	side := func(addr string) bool { return addr <= c }
	w.cut = func(from, to string) bool { return side(from) != side(to) }
	alone := func(c *Config) { c.FoundAlone = true }
	for _, addr := range older {
		w.up(addr, seeds, append(mods, alone)...)
	}
	w.until(20*time.Second, "the older cluster", func() bool { return len(w.clusters) == 1 && w.of(0) == 3 })
	for _, addr := range later {
		w.up(addr, []string{d, a}, append(mods, alone)...)
	}
	w.until(20*time.Second, "the later cluster", func() bool { return len(w.clusters) == 2 && w.of(1) == 3 })
	return w, older, later
}

// of counts the living members of a cluster.
func (w *world) of(cluster int) (n int) {
	for _, p := range w.procs { // order: a count
		if p.stand.Identity == w.clusters[cluster].id {
			n++
		}
	}
	return n
}

func (w *world) heal() { w.cut = func(string, string) bool { return false } }

// The later cluster ends, and its members join the other.
func TestSeparateClusterHeals(t *testing.T) {
	w, _, later := separateClustersWorld(t)
	for _, addr := range later { // the next incarnation forms nothing in any case
		w.procs[addr].cfg.FoundAlone = false
	}
	w.heal()
	took := w.until(20*time.Second, "one cluster of six", func() bool { return w.of(0) == 6 })
	if took > 10*time.Second {
		t.Errorf("healing took %s, want at most 10s", took)
	}
	if len(w.clusters) != 2 {
		t.Errorf("got %d clusters formed, want 2", len(w.clusters))
	}
}

// Both sides are told of, with their sizes.
func TestSeparateClusterReportHasBothSizes(t *testing.T) {
	w, older, later := separateClustersWorld(t, func(c *Config) { c.ReportOnly = true })
	w.remove(w.clusters[1], w.procs[later[2]].self)
	w.kill(later[2])
	w.run(time.Second)
	w.heal()
	w.run(30 * time.Second)
	for _, tt := range []struct {
		name      string
		at        string
		size, own int
	}{{"older", older[0], 2, 3}, {"later", later[0], 3, 2}} {
		es := eventsOf[SeparateClusterDetected](w.procs[tt.at])
		if len(es) < 3 || len(es) > 8 {
			t.Errorf("%s: got %d events in 30 s, want one every few seconds", tt.name, len(es))
			continue
		}
		if es[0].Size != tt.size || es[0].Own != tt.own || !strings.Contains(es[0].Plan, "automatic merging is disabled") {
			t.Errorf("%s: got %+v, want %d beside %d, healing left to the operator", tt.name, es[0], tt.size, tt.own)
		}
	}
	if w.of(0) != 3 || w.of(1) != 2 {
		t.Errorf("got %d and %d members, want both sides as they were", w.of(0), w.of(1))
	}
}

// The operator's request ends either side, also the older.
func TestDissolveOnRequest(t *testing.T) {
	for side, what := range []string{"older", "later"} {
		t.Run(what, func(t *testing.T) {
			w, older, later := separateClustersWorld(t, func(c *Config) { c.ReportOnly = true })
			w.heal()
			w.run(10 * time.Second)
			told := [][]string{older, later}[side]
			p := w.procs[told[0]]
			if len(eventsOf[SeparateClusterDetected](p)) == 0 {
				t.Fatal("no separate cluster told")
			}
			for _, addr := range told {
				w.procs[addr].cfg.FoundAlone = false
			}
			w.step(p, Dissolve{})
			w.until(20*time.Second, "one cluster of six", func() bool { return w.of(1-side) == 6 })
		})
	}
}

func TestDissolveWithoutSeparateCluster(t *testing.T) {
	w := newWorld(t, 1)
	p := w.up(a, []string{a})
	w.run(5 * time.Second)
	w.step(p, Dissolve{})
	w.run(5 * time.Second)
	if len(eventsOf[Dissolved](p)) != 0 {
		t.Error("dissolved for nobody")
	}
}

// Durable data makes a side stay until the operator has decided.
func TestDurableSideDoesNotDissolve(t *testing.T) {
	w, _, later := separateClustersWorld(t, func(c *Config) { c.Durable = c.Self.Address == "127.0.0.1:7005" })
	w.heal()
	w.run(30 * time.Second)
	if w.of(0) != 3 || w.of(1) != 3 {
		t.Fatalf("got %d and %d members, want both sides as they were", w.of(0), w.of(1))
	}
	es := eventsOf[SeparateClusterDetected](w.procs[later[0]])
	if len(es) == 0 || !strings.Contains(es[len(es)-1].Plan, "durable") {
		t.Errorf("got %+v, want events that tell of durable data", es)
	}
}

// A later side of which only a minority reaches the separate cluster stays.
func TestMinorityReachesTheSeparateCluster(t *testing.T) {
	w, _, later := separateClustersWorld(t)
	older := func(addr string) bool { return addr <= c }
	w.cut = func(from, to string) bool {
		return older(from) != older(to) && from != later[0] && to != later[0]
	}
	w.run(30 * time.Second)
	if w.of(1) != 3 {
		t.Errorf("got %d members of the later side, want 3: one of three has reached the other", w.of(1))
	}
}

// A side without a lease joins the other whatever the IDs, after T_found.
func TestSideWithoutLeaseDissolves(t *testing.T) {
	w, older, _ := separateClustersWorld(t)
	for _, addr := range older {
		w.procs[addr].cfg.FoundAlone = false
	}
	w.clusters[0].stuck = true
	w.publish(w.clusters[0])
	w.heal()
	w.until(25*time.Second, "one cluster of six", func() bool { return w.of(1) == 6 })
}

// Two branches of one cluster are told, and neither joins the other by itself.
func TestBranchesWaitForTheOperator(t *testing.T) {
	s := newSolo(t, a, a, b)
	id := member.Identity{Cluster: member.ClusterID{9}, Branch: 1}
	self := s.cfg.Self
	step(t, s.Machine, s.at, SetStanding{Standing{Identity: id, View: 3, Lease: true, Steward: true, Members: member.Nodes{self}, Voters: member.Nodes{self}}})
	other := member.Identity{Cluster: id.Cluster}
	rd := s.from(b, Answer{Asked: b, State: Member, Identity: other, Lease: true, Size: 4})
	var told []string
	for _, e := range rd.Events {
		told = append(told, fmt.Sprintf("%T", e))
		if i, ok := e.(SeparateClusterDetected); ok && !strings.Contains(i.Plan, "branches") {
			t.Errorf("got plan %q, want it to tell of branches", i.Plan)
		}
	}
	if fmt.Sprint(told) != "[seedjoin.SeparateClusterDetected]" {
		t.Errorf("got events %v, want the separate cluster alone", told)
	}
	for range 30 {
		s.at = s.at.Add(time.Second)
		s.Tick(s.at)
		for _, e := range s.Ready().Events {
			if _, ok := e.(Dissolved); ok {
				t.Fatal("a branch dissolved by itself")
			}
		}
	}
}

// A member without a lease hears of two clusters: one keeps other data, is older and speaks
// first. It joins the other one, which has the same data.
func TestClusterWithOtherDataDoesNotPreventMerge(t *testing.T) {
	s := newSolo(t, a, a, b, c)
	s.stores = "kv=1"
	own, foreign := member.Identity{Cluster: member.ClusterID{9}}, member.Identity{Cluster: member.ClusterID{1}}
	branch := member.Identity{Cluster: own.Cluster, Branch: 1}
	members := member.Nodes{s.cfg.Self, {Address: d, UID: 5}}
	step(t, s.Machine, s.at, SetStanding{Standing{Identity: own, View: 3, Members: members, Voters: members}})
	for range 40 {
		s.at = s.at.Add(s.cfg.Found / 6)
		events := s.from(b, Answer{Asked: b, State: Member, Identity: foreign, Lease: true, Size: 4, Stores: "kv=2"}).Events
		events = append(events, s.from(c, Answer{Asked: c, State: Member, Identity: branch, Lease: true, Size: 4, Stores: "kv=1"}).Events...)
		for _, e := range events {
			if y, ok := e.(Dissolved); ok {
				if y.To != branch {
					t.Errorf("joins %v, want %v", y.To, branch)
				}
				return
			}
		}
	}
	t.Error("it stays alone")
}

// A process that has left its cluster for another is not let in again by those
// that have not heard yet.
func TestDissolvedClusterIsIgnored(t *testing.T) {
	left := member.Identity{Cluster: member.ClusterID{7}}
	w := newWorld(t, 1)
	p := w.up(a, []string{a, b}, func(c *Config) { c.Shun = left })
	m := p.m
	w.step(p, &Message{From: member.Node{Address: b, UID: 9}, To: p.self, Body: Invite{Asked: a, Name: "test", Identity: left}})
	w.step(p, &Message{From: member.Node{Address: b, UID: 9}, To: p.self, Body: Answer{Asked: b, Stamp: m.lastStamp, State: Member, Identity: left, Lease: true}})
	if m.joinTarget() != nil || m.knowsOfCluster() {
		t.Error("the cluster that was left counts")
	}
}

// toldToDissolve is a lone member that has met the cluster of b, and has an operator's request
// to join it.
func toldToDissolve(t *testing.T) (s *solo, sign Answer) {
	t.Helper()
	s = newSolo(t, a, a, b, c)
	s.cfg.ReportOnly = true
	self := member.Nodes{s.cfg.Self}
	own := member.Identity{Cluster: member.ClusterID{9}}
	step(t, s.Machine, s.at, SetStanding{Standing{Identity: own, View: 3, Lease: true, Members: self, Voters: self}})
	sign = Answer{Asked: b, State: Member, Identity: member.Identity{Cluster: member.ClusterID{5}}, Lease: true}
	s.from(b, sign)
	step(t, s.Machine, s.at, Dissolve{})
	return s, sign
}

// dissolvedInto lets T_found pass, and returns the cluster that the machine has left for.
func (s *solo) dissolvedInto() member.Identity {
	s.at = s.at.Add(s.cfg.Found)
	s.Tick(s.at)
	for _, e := range s.Ready().Events {
		if y, ok := e.(Dissolved); ok {
			return y.To
		}
	}
	return member.Identity{}
}

// An operator's request is not carried out by surprise, long after it was given.
func TestDissolveRequestExpires(t *testing.T) {
	s, sign := toldToDissolve(t)
	s.pass(s.cfg.Found)
	s.from(b, sign)
	if to := s.dissolvedInto(); !to.IsZero() {
		t.Errorf("joins %v, want it to stay", to)
	}
}

// Who has told its members to join a cluster follows them, though it meets a third one.
func TestDissolveContinuesDespiteThirdCluster(t *testing.T) {
	s, sign := toldToDissolve(t)
	s.from(b, sign)
	s.from(c, Answer{Asked: c, State: Member, Identity: member.Identity{Cluster: member.ClusterID{1}}, Lease: true})
	if to := s.dissolvedInto(); to != sign.Identity {
		t.Errorf("joins %v, want %v", to, sign.Identity)
	}
}
