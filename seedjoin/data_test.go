package seedjoin

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	e = "127.0.0.1:7005"
	f = "127.0.0.1:7006"
	g = "127.0.0.1:7007"
)

// keeping gives the nodes of the older cluster of a separateClustersWorld one identity of
// their data, and those of the later another.
func keeping(older, later Stores) func(*Config) {
	return func(cfg *Config) {
		cfg.Stores = later
		if cfg.Self.Address <= c {
			cfg.Stores = older
		}
	}
}

// stayApart lets time pass and holds that neither cluster loses a member.
func (w *world) stayApart(d time.Duration) {
	w.t.Helper()
	for range d / time.Second {
		w.run(time.Second)
		if w.of(0) != 3 || w.of(1) != 3 {
			w.t.Fatalf("got %d and %d members, want both clusters as they were\n%s", w.of(0), w.of(1), w.state())
		}
	}
}

// Clusters with different data go on beside each other, whoever is older and also
// if one has no quorum. Both tell what they met, through whom, and the ways out.
func TestClustersWithOtherDataStayApart(t *testing.T) {
	for _, stuck := range []int{-1, 0, 1} {
		w, older, later := separateClustersWorld(t, keeping("kv=1", "kv=2"))
		if stuck >= 0 {
			w.clusters[stuck].stuck = true
			w.publish(w.clusters[stuck])
		}
		w.heal()
		w.stayApart(20 * time.Second)
		for _, side := range [][]string{older, later} {
			told := false
			for _, addr := range side {
				for _, i := range eventsOf[SeparateClusterDetected](w.procs[addr]) {
					told = true
					for _, want := range []string{"the data of kv is ", "127.0.0.1:700", " has seeds in both", "Node.Yield"} {
						if !strings.Contains(i.Plan, want) || !i.Stays {
							t.Errorf("%s: got %+v, want %q in the plan, and that it stays so", addr, i, want)
						}
					}
				}
			}
			if !told {
				t.Errorf("nobody of %v told of the other cluster", side)
			}
		}
	}
}

// One data in two clusters: a cut and restarts made them, and they become one again.
func TestClustersWithTheSameDataHeal(t *testing.T) {
	w, _, later := separateClustersWorld(t, keeping("kv=1", "kv=1"))
	w.settleInto(0, later)
}

// A cluster that keeps nothing joins one that does, though it is older.
func TestClusterWithoutDataDissolves(t *testing.T) {
	w, older, _ := separateClustersWorld(t, keeping("", "kv=2"))
	w.settleInto(1, older)
}

// settleInto heals the cut and waits until the nodes have come into a cluster.
func (w *world) settleInto(cluster int, nodes []string) {
	w.t.Helper()
	for _, addr := range nodes { // the next incarnation forms nothing in any case
		w.procs[addr].cfg.FoundAlone = false
	}
	w.heal()
	w.until(30*time.Second, "one cluster of six", func() bool { return w.of(cluster) == 6 })
}

// The operator's word ends a cluster with data, too.
func TestDissolveOnRequestGivesDataUp(t *testing.T) {
	w, older, _ := separateClustersWorld(t, keeping("kv=1", "kv=2"))
	w.heal()
	w.run(10 * time.Second)
	for _, addr := range older {
		w.procs[addr].cfg.FoundAlone = false
	}
	w.step(w.procs[older[0]], Dissolve{})
	w.until(30*time.Second, "one cluster of six", func() bool { return w.of(1) == 6 })
}

// Nodes restart one by one, with seeds of both clusters: each finds back to its own.
func TestRestartedNodesFindTheirData(t *testing.T) {
	w, older, later := separateClustersWorld(t, keeping("kv=1", "kv=2"))
	w.heal()
	for side, nodes := range [][]string{older, later} {
		for _, addr := range nodes {
			p := w.procs[addr]
			for _, seeds := range [][]string{{a, d}, {d, a}} {
				old := w.procs[addr].self
				w.up(addr, seeds, p.mods()...)
				for _, other := range nodes { // its heartbeats fail
					if other != addr {
						w.step(w.procs[other], SendFailed{To: old})
					}
				}
				w.until(30*time.Second, addr+" back", func() bool { return w.of(side) == 3 })
			}
		}
	}
	w.stayApart(10 * time.Second)
}

// The own cluster is down and another one answers: its nodes form theirs anew.
func TestDownClusterIsFormedAnewBesideAnother(t *testing.T) {
	w, older, later := separateClustersWorld(t, keeping("kv=1", "kv=2"))
	w.heal()
	for side, nodes := range [][]string{older, later} {
		for _, addr := range nodes {
			w.kill(addr)
		}
		w.run(20 * time.Second)
		first := []string{a, d}[side]
		for _, addr := range slices.Backward(nodes) { // the first seed last
			w.run(5 * time.Second)
			w.up(addr, []string{first, []string{d, a}[side]}, func(cfg *Config) { cfg.Stores = []Stores{"kv=1", "kv=2"}[side] })
			if addr != first && len(w.clusters) != 2+side {
				t.Fatalf("%s formed", addr)
			}
		}
		w.until(30*time.Second, "the cluster anew", func() bool { return len(w.clusters) == 3+side && w.of(2+side) == 3 })
	}
}

// A new node without data joins the cluster that most of its seeds are of; if that is
// none, it joins neither, and all three tell.
func TestNewNodeWithSeedsOfTwoClusters(t *testing.T) {
	for _, tt := range []struct {
		name  string
		seeds []string
		into  int // -1 = neither
	}{
		{"more of the older", []string{d, a, b}, 0},
		{"more of the later", []string{a, d, e}, 1},
		{"as many of each", []string{a, d}, -1},
		{"the other way round", []string{d, a}, -1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w, older, later := separateClustersWorld(t, keeping("kv=1", "kv=2"), func(cfg *Config) {
				cfg.Seeds = []string{cfg.Self.Address, a}
				if cfg.Self.Address > c {
					cfg.Seeds = []string{cfg.Self.Address, d}
				}
			})
			w.heal()
			p := w.up(g, tt.seeds)
			w.run(time.Minute)
			for side := range 2 {
				want := 3
				if side == tt.into {
					want++
				}
				if got := w.of(side); got != want {
					t.Errorf("cluster %d has %d members, want %d\n%s", side, got, want, w.state())
				}
			}
			for _, side := range [][]string{older, later} {
				told := slices.ContainsFunc(side, func(addr string) bool {
					return slices.ContainsFunc(eventsOf[SeparateClusterDetected](w.procs[addr]), func(i SeparateClusterDetected) bool {
						return i.Stays && strings.Contains(i.Plan, g+" has seeds in both")
					})
				})
				if !told && (tt.into < 0 || side[0] != []string{a, d}[tt.into]) {
					t.Errorf("nobody of %v told that %s has seeds in both", side, g)
				}
			}
			if barred := slices.ContainsFunc(eventsOf[DataConflict](p), func(a DataConflict) bool { return a.Barred }); barred != (tt.into < 0) {
				t.Errorf("told that it joins nobody: %v", barred)
			}
		})
	}
}

// A seed of the second cluster answers when the first cluster has been asked to let the
// node in, and does so: nobody is told that it joins neither.
func TestSecondClusterIsHeardLate(t *testing.T) {
	w, _, _ := separateClustersWorld(t, keeping("kv=1", "kv=2"))
	for range 15 {
		w.cut = func(from, to string) bool { return from == d && to == g }
		p := w.up(g, []string{a, d})
		w.until(time.Minute, "a request to join", func() bool { return len(eventsOf[JoinSent](p)) > 0 })
		w.delay = 100 * time.Millisecond
		w.heal()
		w.until(time.Minute, "an end", func() bool { return w.of(0) == 4 || len(eventsOf[DataConflict](p)) > 0 })
		w.run(time.Second)
		if w.of(0) == 4 && len(eventsOf[DataConflict](p)) > 0 {
			t.Errorf("joined, and told %+v", eventsOf[DataConflict](p))
		}
		w.kill(g)
		w.delay = 20 * time.Millisecond
		w.run(10 * time.Second)
	}
}

func TestStores(t *testing.T) {
	s := Stores("b=2").With("a=1 b=3")
	if s != "a=1 b=2" {
		t.Errorf("With: got %q", s)
	}
	for there, want := range map[Stores]string{
		"": "", "a=1": "", "c=9": "", "a=1 b=2 c=9": "", "a": "", "ab=7": "",
		"b=3": "the data of b is 2 here and 3 there",
	} {
		if got := s.Differ(there); got != want {
			t.Errorf("Differ(%q): got %q, want %q", there, got, want)
		}
	}
}

// Discovery finds the nodes of two clusters, for instance since one label is on both.
// Those that come back after all were down form theirs anew, as many as are expected.
func TestDiscoveryOfTwoClusters(t *testing.T) {
	w, older, later := separateClustersWorld(t, keeping("kv=1", "kv=2"))
	w.heal()
	for _, addr := range later {
		w.kill(addr)
	}
	for _, addr := range later {
		w.up(addr, slices.Concat(older, later), func(cfg *Config) {
			cfg.Stores, cfg.Symmetric, cfg.Expect = "kv=2", true, 3
		})
	}
	w.until(30*time.Second, "the later cluster anew", func() bool { return len(w.clusters) == 3 && w.of(2) == 3 })
	if w.of(0) != 3 {
		t.Errorf("the older cluster has %d members, want 3", w.of(0))
	}
}

// The cluster that most seeds are of has no quorum at the moment: the new node waits for
// it, and does not turn to the other.
func TestNewNodeWaitsForItsCluster(t *testing.T) {
	w, _, _ := separateClustersWorld(t, keeping("kv=1", "kv=2"))
	w.heal()
	w.clusters[0].stuck = true
	w.publish(w.clusters[0])
	w.up(g, []string{d, a, b})
	w.run(10 * time.Second)
	if w.of(1) != 3 {
		t.Fatal("it has joined the other cluster")
	}
	w.clusters[0].stuck = false
	w.publish(w.clusters[0])
	w.until(10*time.Second, "it is in", func() bool { return w.of(0) == 4 })
}

// The seeds of a new node keep data whose cluster is not formed yet, since its first seed is
// away. Another cluster has one of them in its list: the new node waits for its own.
func TestNewNodeIgnoresClusterWithOtherData(t *testing.T) {
	w := newWorld(t, 1)
	w.separateClusters = true
	other := w.up(d, []string{d, b}, func(cfg *Config) { cfg.Stores = "kv=2" })
	for _, addr := range []string{b, c} {
		w.up(addr, []string{a, b, c}, func(cfg *Config) { cfg.Stores = "kv=1" })
	}
	w.up(g, []string{a, b, c})
	w.until(10*time.Second, "the other cluster", func() bool { return len(w.clusters) == 1 })
	w.run(20 * time.Second)
	if w.of(0) != 1 || other.formed != 1 {
		t.Fatalf("it has joined the other cluster\n%s", w.state())
	}
	if !slices.ContainsFunc(eventsOf[DataConflict](w.procs[g]), func(e DataConflict) bool { return strings.Contains(e.Why, "restart this node") }) {
		t.Error("nobody is told what to do if its own cluster never comes back")
	}
	w.up(a, []string{a, b, c}, func(cfg *Config) { cfg.Stores = "kv=1" })
	w.until(20*time.Second, "its own cluster", func() bool { return len(w.clusters) == 2 && w.of(1) == 4 })
}

// The seeds of a new node had data that is lost: they come back with empty stores and join
// the cluster that calls them. The new node then follows them without a restart.
func TestNewNodeFollowsSeedsThatLostTheirData(t *testing.T) {
	w := newWorld(t, 1)
	w.separateClusters = true
	w.up(d, []string{d, b}, func(cfg *Config) { cfg.Stores = "kv=2" })
	for _, addr := range []string{b, c} {
		w.up(addr, []string{a, b, c}, func(cfg *Config) { cfg.Stores = "kv=1" })
	}
	w.up(g, []string{a, b, c})
	w.run(30 * time.Second)
	if len(w.clusters) != 1 || w.of(0) != 1 {
		t.Fatalf("somebody has left his data\n%s", w.state())
	}
	for _, addr := range []string{b, c} {
		w.kill(addr)
		w.up(addr, []string{a, b, c})
	}
	w.until(time.Minute, "all are in one cluster", func() bool { return len(w.clusters) == 1 && w.of(0) == 4 })
}

// The disk of the first seed was replaced while its cluster was down, and another one calls
// it: it forms its own anew, for which the others wait.
func TestFirstSeedWithEmptyDiskReformsItsCluster(t *testing.T) {
	w := newWorld(t, 1)
	w.separateClusters = true
	w.up(d, []string{d, a}, func(cfg *Config) { cfg.Stores = "kv=2" })
	w.until(10*time.Second, "the other cluster", func() bool { return len(w.clusters) == 1 })
	for _, addr := range []string{b, c} {
		w.up(addr, []string{a, b, c}, func(cfg *Config) { cfg.Stores = "kv=1" })
	}
	w.run(10 * time.Second)
	w.up(a, []string{a, b, c})
	w.until(20*time.Second, "its own cluster", func() bool { return len(w.clusters) == 2 && w.of(1) == 3 })
	if w.of(0) != 1 {
		t.Errorf("the other cluster has %d members, want 1", w.of(0))
	}
}
