package seedjoin

import (
	"slices"
	"testing"
	"time"
)

// speaking sets the range of versions. A process whose range begins at 1 plays an earlier release.
func speaking(oldest, newest uint32) func(*Config) {
	return func(c *Config) { c.Versions = Versions{oldest, newest} }
}

// betweenReleases adapts a message from a process that plays an earlier release. Such a process announces no
// finalized version, except to another of its kind, which needs one to join.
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
func earlierCluster(t *testing.T, mods ...func(*Config)) *world {
	w := newWorld(t, 1)
	for _, address := range abc {
		w.up(address, abc, append(mods, speaking(1, 4))...)
	}
	w.until(10*time.Second, "one cluster", w.joined)
	first := w.procs[a]
	w.kill(a)
	w.remove(w.cluster(first), first.self)
	w.run(time.Second)
	return w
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

func TestClusterOfUnsupportedReleaseIsNotJoined(t *testing.T) {
	symmetric := func(c *Config) { c.Symmetric = true }
	for name, mod := range map[string]func(*Config){
		"first seed": func(*Config) {},
		"FoundAlone": func(c *Config) { c.FoundAlone = true },
		"symmetric":  symmetric,
		"discovery":  func(c *Config) { symmetric(c); c.Expect = 3 },
	} {
		t.Run(name, func(t *testing.T) {
			w := earlierCluster(t, mod)
			p := w.up(a, abc, mod)
			w.run(50 * time.Millisecond)
			w.wantRefusals(p, outdatedText)
			w.run(5 * time.Minute)
			w.wantRefusals(p, outdatedText)
		})
	}
}

func TestEarlierReleaseJoinsForARollback(t *testing.T) {
	w := newWorld(t, 1)
	w.up(a, abc)
	w.up(b, abc)
	w.until(10*time.Second, "one cluster", w.joined)
	w.up(c, abc, speaking(4, 4))
	w.until(time.Second, "joined", w.joined)
}
