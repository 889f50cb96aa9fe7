package seedjoin

import (
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// removedFrom makes a process one that the cluster of these addresses removed.
func removedFrom(id member.Identity, voters ...string) func(*Config) {
	f := Former{Identity: id}
	for _, v := range voters {
		f.Voters = append(f.Voters, member.Node{Address: v, UID: 1})
	}
	return func(c *Config) { c.Former = f }
}

// TestRemovedSeedsFormNothing: both seeds were removed while cut off from the
// rest, which lives. They have the majority of the seed list, and even a third
// process that remembers nothing does not make them form a cluster.
func TestRemovedSeedsFormNothing(t *testing.T) {
	for _, symmetric := range []bool{false, true} {
		w := newWorld(t, 1)
		rest := w.up(c, []string{c})
		w.until(time.Minute, "the rest has a cluster", func() bool { return rest.formed == 1 })
		living := w.clusters[0].id
		w.cut = func(from, to string) bool { return (from == c) != (to == c) }
		mod := func(cfg *Config) {
			cfg.Symmetric = symmetric
			removedFrom(living, a, b, c)(cfg)
		}
		w.up(a, []string{a, b}, mod)
		w.up(b, []string{a, b}, mod)
		w.up(d, []string{a, b})
		w.run(10 * time.Minute)
		if len(w.clusters) != 1 {
			t.Fatalf("symmetric %t: formed beside the cluster that removed them", symmetric)
		}
		w.heal()
		w.until(time.Minute, "all are back", func() bool { return len(w.clusters[0].members) == 4 })
	}
}

// TestFormerClusterIsForgottenWhenVotersRestart: the cluster that removed this process
// exists no more, for its voters have started anew.
func TestFormerClusterIsForgottenWhenVotersRestart(t *testing.T) {
	tests := []struct {
		name    string
		voters  []string
		running []string // of them, started anew
		forms   bool
	}{
		{"two of three, itself among them", []string{a, b, c}, []string{b}, true},
		{"the other of two", []string{a, b}, []string{b}, true},
		{"one of four beside itself", []string{a, b, c, d}, []string{b}, false},
		{"nobody", []string{b, c, d}, nil, false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w := newWorld(t, 1)
			p := w.up(a, []string{a}, removedFrom(member.Identity{Cluster: member.ClusterID{1}}, test.voters...))
			for _, v := range test.running {
				w.up(v, []string{a})
			}
			w.run(5 * time.Minute)
			if got := p.formed == 1; got != test.forms {
				t.Errorf("formed = %t, want %t", got, test.forms)
			}
			if waits := eventsOf[Waiting](p); !test.forms && len(waits) == 0 {
				t.Error("the operator is not told for whom it waits")
			}
		})
	}
}

// TestFormerClusterIsForgottenWhenRemainingVotersRestart: two of six were removed, and of the other four two
// have started anew and two are gone for good. Those who were removed do not wait for each
// other.
func TestFormerClusterIsForgottenWhenRemainingVotersRestart(t *testing.T) {
	w := newWorld(t, 1)
	removed := removedFrom(member.Identity{Cluster: member.ClusterID{1}}, a, b, c, d, "e:1", "f:1")
	w.up(a, []string{a, b, c}, removed)
	w.up(b, []string{a, b, c}, removed)
	w.up(c, []string{a, b, c})
	w.run(5 * time.Minute)
	if len(w.clusters) != 0 {
		t.Fatal("three of the four who removed these two may live, and another cluster was formed")
	}
	w.up(d, []string{a, b, c})
	w.until(5*time.Minute, "they form a cluster anew", func() bool { return len(w.clusters) == 1 && len(w.clusters[0].members) == 4 })
}
