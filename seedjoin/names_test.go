package seedjoin

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// unansweringSeed starts the first seed a, beside a seed b that refuses connections and a seed c that
// completes handshakes but whose answers are lost.
func unansweringSeed(t *testing.T, mod ...func(*Config)) (*world, *proc) {
	w := newWorld(t, 1)
	w.cut = func(from, to string) bool { return from == c && to == a }
	w.up(c, abc)
	p := w.up(a, abc, mod...)
	w.step(p, Connected{Address: c})
	return w, p
}

func (w *world) formed() bool { return len(w.clusters) > 0 }

func TestUnansweringSeedDelaysForming(t *testing.T) {
	t.Run("by two minutes at most", func(t *testing.T) {
		w, p := unansweringSeed(t)
		took := w.until(3*time.Minute, "formed", w.formed)
		if want := 3*time.Second + 2*time.Minute; took < want-time.Second || took > want+time.Second {
			t.Errorf("formed after %s, want %s", took, want)
		}
		for _, e := range eventsOf[Waiting](p) {
			if fmt.Sprint(e.For) != fmt.Sprint([]string{c}) || !strings.Contains(e.Why, "has not answered") || !strings.Contains(e.Why, "2m0s") {
				t.Fatalf("got %+v, want the seed and the limit", e)
			}
		}
	})
	t.Run("even if it keeps reconnecting", func(t *testing.T) {
		w, p := unansweringSeed(t)
		for end := w.now.Add(124 * time.Second); w.now.Before(end) && !w.formed(); {
			w.run(time.Second)
			w.step(p, Connected{Address: c})
		}
		if !w.formed() {
			t.Error("formed no cluster")
		}
	})
	t.Run("until it answers", func(t *testing.T) {
		w, _ := unansweringSeed(t)
		w.run(30 * time.Second)
		w.cut = nil
		w.until(time.Second, "formed", w.formed)
	})
	t.Run("until its connection fails", func(t *testing.T) {
		w, p := unansweringSeed(t)
		w.run(30 * time.Second)
		w.step(p, SendFailed{To: member.Node{Address: c}})
		w.until(time.Second, "formed", w.formed)
	})
	t.Run("unless FoundAlone is set", func(t *testing.T) {
		w, _ := unansweringSeed(t, func(c *Config) { c.FoundAlone = true })
		w.until(3100*time.Millisecond, "formed", w.formed)
	})
}

func TestHandshakeVoidsRefusedConnection(t *testing.T) {
	w := newWorld(t, 1)
	p := w.up(a, abc)
	w.run(100 * time.Millisecond) // both have refused
	w.cut = func(from, to string) bool { return from == c && to == a }
	w.up(c, abc)
	w.step(p, Connected{Address: c})
	w.run(time.Minute)
	if w.formed() {
		t.Error("formed a cluster beside a seed that is running")
	}
}

func TestAnsweringSeedsDelayNothing(t *testing.T) {
	w := newWorld(t, 1)
	w.up(b, abc)
	w.up(c, abc)
	p := w.up(a, abc)
	w.step(p, Connected{Address: b})
	w.step(p, Connected{Address: c})
	w.until(510*time.Millisecond, "formed", w.formed)
}

func TestSeedThatLedToThisProcessIsProbedAgain(t *testing.T) {
	w := newWorld(t, 1)
	w.up(a, []string{a})
	w.until(time.Second, "formed", w.formed)
	w.alias[a], w.silent[c] = b, true
	w.up(b, []string{c, a})
	w.run(5 * time.Second)
	delete(w.alias, a)
	w.until(time.Second, "one cluster", w.joined)
}

func TestMembersCheckAliasesAgain(t *testing.T) {
	for name, wrong := range map[string]string{"of this process": a, "of another member": b} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.alias[c] = wrong
			w.up(a, abc)
			w.up(b, []string{a})
			w.until(time.Second, "one cluster", w.joined)
			w.run(time.Minute)
			delete(w.alias, c)
			w.up(c, []string{d}) // only an invitation leads it to the cluster
			w.until(31*time.Second, "joined", w.joined)
		})
	}
}

func TestDelayBeginsAgainAfterSeedWasGone(t *testing.T) {
	w, p := unansweringSeed(t)
	w.run(30 * time.Second)
	w.silent[b] = true
	w.run(5 * time.Second)
	w.step(p, SendFailed{To: member.Node{Address: c}})
	w.run(3 * time.Minute)
	w.step(p, Connected{Address: c})
	w.silent[b] = false
	w.run(time.Minute)
	if w.formed() {
		t.Error("formed a cluster without waiting for the seed that returned")
	}
}
