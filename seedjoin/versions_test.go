package seedjoin

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// speaking sets the range of versions. A process whose range begins at 1 plays an earlier release.
func speaking(oldest, newest uint32) func(*Config) {
	return func(c *Config) { c.Versions = Versions{oldest, newest} }
}

// betweenReleases adapts a message from a process that plays an earlier release. Such a process announces no
// finalized version, and sends no query, which another of its kind is spared by an announcement.
func (w *world) betweenReleases(from *proc, msg *Message) *Message {
	if from.cfg.Versions.Min != 1 {
		return msg
	}
	finalized := uint32(0)
	if to := w.procs[msg.To.Address]; to != nil && to.cfg.Versions.Min == 1 {
		finalized = 4
	}
	switch b := msg.Body.(type) {
	case Answer:
		b.Finalized = finalized
		msg.Body = b
	case Invite:
		b.Finalized = finalized
		msg.Body = b
	}
	return msg
}

// earlierCluster starts b and c as members of an earlier release. The cluster lacks its first seed, a.
func earlierCluster(t *testing.T, seed uint64, newest uint32, mods ...func(*Config)) *world {
	w := newWorld(t, seed)
	for _, address := range abc {
		w.up(address, abc, append(mods, speaking(1, newest))...)
	}
	w.until(10*time.Second, "one cluster", w.joined)
	first := w.procs[a]
	w.kill(a)
	w.remove(w.cluster(first), first.self)
	w.run(time.Second)
	return w
}

// setVersions changes the versions in the standing of b and c.
func (w *world) setVersions(finalized, protocol uint32) {
	for _, address := range []string{b, c} {
		p := w.procs[address]
		p.stand.Finalized, p.stand.Protocol = finalized, protocol
		w.step(p, SetStanding{p.stand})
	}
}

// wantRefusals checks that p is outside the only cluster, and has reported text and nothing else.
func (w *world) wantRefusals(p *proc, text string) {
	w.t.Helper()
	refusals := eventsOf[Refused](p)
	if len(refusals) == 0 || slices.ContainsFunc(refusals, func(r Refused) bool { return r.Code != WrongVersion || r.Text != text }) {
		w.t.Fatalf("got the refusals %+v, want only %q", refusals, text)
	}
	if len(w.clusters) != 1 || slices.Contains(w.clusters[0].members, p.self) {
		w.t.Fatalf("the refused process has joined or formed a cluster\n%s", w.state())
	}
}

func TestUnfinalizedClusterIsJoinedOnlyOnceFinalized(t *testing.T) {
	symmetric := func(c *Config) { c.Symmetric = true }
	for name, mod := range map[string]func(*Config){
		"first seed": func(*Config) {},
		"FoundAlone": func(c *Config) { c.FoundAlone = true },
		"symmetric":  symmetric,
		"discovery":  func(c *Config) { symmetric(c); c.Expect = 3 },
	} {
		t.Run(name, func(t *testing.T) {
			w := earlierCluster(t, 1, 4, mod)
			p := w.up(a, abc, mod)
			w.run(50 * time.Millisecond)
			w.wantRefusals(p, unfinalizedText)
			w.run(5 * time.Minute)
			w.wantRefusals(p, unfinalizedText)

			w.setVersions(4, 4)
			w.until(3*time.Second, "joined", w.joined)
		})
	}
}

// Replies to repeated queries arrive after the real Join was sent, and must not be taken for its refusal.
func TestFinalizedClusterOfEarlierReleaseIsJoined(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := earlierCluster(t, seed, 4)
			w.setVersions(4, 4)
			w.delay = 600 * time.Millisecond
			p := w.up(a, []string{b, a})
			w.until(20*time.Second, "joined", w.joined)
			if refusals := eventsOf[Refused](p); len(refusals) > 0 {
				t.Errorf("got the refusals %+v, want none", refusals)
			}
		})
	}
}

func TestFinalizedClusterOfEarlierReleaseComparesSettings(t *testing.T) {
	w := earlierCluster(t, 1, 4)
	w.setVersions(4, 4)
	p := w.up(a, abc, func(c *Config) { c.Settings = []Setting{{Key: "zeal", Value: "9"}} })
	w.run(10 * time.Second)
	refusals := eventsOf[Refused](p)
	if len(refusals) == 0 || slices.ContainsFunc(refusals, func(r Refused) bool { return r.Code != WrongSettings }) {
		t.Errorf("got the refusals %+v, want only WrongSettings", refusals)
	}
}

func TestClusterOfOlderReleaseIsRefused(t *testing.T) {
	for newest := uint32(1); newest <= 3; newest++ {
		w := earlierCluster(t, 1, newest)
		p := w.up(a, abc)
		w.run(time.Minute)
		w.wantRefusals(p, outdatedText)
	}
}

// A node that waits while the cluster's oldest members are upgraded does not finalize it afterwards.
func TestClusterIsQueriedAgainAfterItsUpgrade(t *testing.T) {
	w := earlierCluster(t, 1, 4)
	w.setVersions(1, 3)
	p := w.up(a, abc)
	w.run(10 * time.Second)
	w.wantRefusals(p, outdatedText)

	p.events = nil
	w.setVersions(1, 4)
	w.run(10 * time.Second)
	w.wantRefusals(p, unfinalizedText)
}

func TestEarlierReleaseJoinsForARollback(t *testing.T) {
	w := newWorld(t, 1)
	w.up(a, abc)
	w.up(b, abc)
	w.until(10*time.Second, "one cluster", w.joined)
	w.up(c, abc, speaking(1, 4))
	w.until(time.Second, "joined", w.joined)
}
