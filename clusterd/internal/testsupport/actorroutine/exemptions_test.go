package actorroutine

import (
	"slices"
	"strings"
)

// exemptions are the events of an operation for which Pando promises less. None allows a duplicate.
type exemptions struct {
	moves    bool     // the membership changes
	overload bool     // queues grow
	left     []string // the players and addresses of the nodes that have left
	failed   []string // the player and the entities of a paused node
}

func (a *audit) expectJoin() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.moves = true
}

func (a *audit) expectLeave(player, address string) {
	a.removeSpectator(player)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.moves, a.exempt.left = true, append(a.exempt.left, player, address)
}

func (a *audit) expectFailure(names []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.moves, a.exempt.failed = true, names
	for _, name := range names {
		delete(a.states, name)
	}
}

func (a *audit) expectOverload() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.overload = true
}

func (e exemptions) hasFailure() bool { return len(e.failed) > 0 }

func (e exemptions) hasLeft(name string) bool { return slices.Contains(e.left, name) }

// affects reports whether a sender or receiver may depend on the paused node. Any client may use it as
// its gateway, and any router as a routee.
func (e exemptions) affects(name string) bool {
	return slices.Contains(e.failed, name) || e.hasFailure() && (isClient(name) || name == anyRoutee)
}

func (e exemptions) allowLoss(s stream) bool {
	switchesGateway := isClient(s.to) && len(e.left) > 0 // it may miss publications meanwhile
	return switchesGateway || e.hasLeft(s.to) || e.affects(s.from) || e.affects(s.to)
}

// allowReordering is true only for notes to or from entities. In particular, the late publications of a
// stalled gateway must be dropped.
func (e exemptions) allowReordering(s stream) bool {
	if isEntity(s.to) {
		return e.affects(s.from) || e.affects(s.to)
	}
	return isEntity(s.from) && e.affects(s.from)
}

const clientPrefix = "client"

func isClient(name string) bool { return strings.HasPrefix(name, clientPrefix) }

func isEntity(name string) bool { return strings.Contains(name, "/") }
