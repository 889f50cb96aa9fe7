package actorroutine

import (
	"time"

	"github.com/pando-go/pando/actor"
)

// beginWatch is called when a table watches the guest that has the given ref, and sends on s.
func (a *audit) beginWatch(s stream, ref string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.watches[ref] = s
}

// depart is called when a guest's last note reaches its table, which may then stash it.
func (a *audit) depart(s stream) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.departed[s] = true
}

// endWatch checks that Terminated comes once, and behind the guest's last notes.
func (a *audit) endWatch(table string, who actor.Gone) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s, watched := a.watches[who.Ref]
	if !watched {
		a.fail("Terminated without a watch", "%s %s: %s", clock(time.Now()), table, who.Ref)
		return
	}
	delete(a.watches, who.Ref)
	if !a.departed[s] && !a.exempt.affects(s.from) && !a.exempt.affects(s.to) {
		a.overtake(s, "Terminated (%v) came before the last note", who.Why)
	}
}

func (a *audit) checkWatches() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.watches {
		if !a.exempt.affects(s.to) {
			a.fail("lost watches", "%v", s)
		}
	}
}
