package actorroutine

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/actor"
)

// exemptions are the events of an operation for which Pando promises less. None allows a duplicate.
type exemptions struct {
	moves       bool     // the membership changes
	clusterStop bool     // no host remains for the entities
	overload    bool     // queues grow
	left        []string // the players and addresses of the nodes that have left
	congested   []string // the player and the entities of a node that leaves with a full link

	failedNode *actor.System // paused or crashed
	crash      bool
	failed     []string // its player and entities, and after a crash its clients
	inherited  []string // the entities that it took over from a leaving node before it crashed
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

func (a *audit) expectClusterStop() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.moves, a.exempt.clusterStop = true, true
}

func (a *audit) expectFullLink(names []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.congested = names
}

func (a *audit) expectCrash(node *actor.System, names []string) {
	a.expectFailure(node, names)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.crash = true
}

func (a *audit) expectInherited(entities []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.inherited = entities
}

// hasCrashed reports whether a real process would be gone. Kit.Kill still stops its actors.
func (a *audit) hasCrashed(node *actor.System) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.exempt.crash && node == a.exempt.failedNode
}

func (a *audit) expectFailure(node *actor.System, names []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.moves, a.exempt.failedNode, a.exempt.failed = true, node, names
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

// affects reports whether a sender or receiver may depend on the failed node. Any router may use it as a
// routee, and any client may come to use a paused node as its gateway.
func (e exemptions) affects(name string) bool {
	return slices.Contains(e.failed, name) || e.hasFailure() && (isClient(name) && !e.crash || name == anyRoutee)
}

// mayFollowIntoCrash reports whether a leaving node may have forwarded an ask to the crashed node. Its caller
// then times out: see "Forwarded asks" in docs/reference/limits.md. handledBy is nil if no node handled the ask.
func (e exemptions) mayFollowIntoCrash(entity string, handledBy *actor.System) bool {
	return slices.Contains(e.inherited, entity) && (handledBy == nil || handledBy == e.failedNode)
}

// usesFullLink reports whether a leaving node sends or forwards the notes of a stream, and has a full link.
// It waits only for a limited time until they have arrived.
func (e exemptions) usesFullLink(s stream) bool {
	return slices.Contains(e.congested, s.from) || slices.Contains(e.congested, s.to)
}

func (e exemptions) allowLoss(s stream) bool {
	switchesGateway := isClient(s.to) && len(e.left) > 0 // it may miss publications meanwhile
	return switchesGateway || e.clusterStop || e.hasLeft(s.to) || e.affects(s.from) || e.affects(s.to) || e.usesFullLink(s)
}

// allowReordering is true only for notes to or from entities. In particular, the late publications of a
// stalled gateway must be dropped. The crash of a receiver is no reason.
func (e exemptions) allowReordering(s stream) bool {
	if !isEntity(s.from) && !isEntity(s.to) {
		return false
	}
	return e.affects(s.from) || isEntity(s.to) && e.affects(s.to) && !e.crash || e.usesFullLink(s)
}

const clientPrefix = "client"

func isClient(name string) bool { return strings.HasPrefix(name, clientPrefix) }

func isEntity(name string) bool { return strings.Contains(name, "/") }
