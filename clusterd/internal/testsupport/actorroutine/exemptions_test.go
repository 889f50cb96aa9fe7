package actorroutine

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
)

// exemptions are the events of an operation after which a message may be lost or late: a node fails or stops
// reading, the receiver stops, or a leave runs out of time and says so. None allows a duplicate.
type exemptions struct {
	clusterStop bool     // no host remains for the entities
	noMajority  bool     // the nodes stop one by one, so that the shards pause
	overload    bool     // queues grow, which excuses only warnings
	left        []string // the players and addresses of the nodes that have left

	overworked  []string // the player, entities and clients of a node that leaves with more work than it has time for
	timedOut    bool     // that leave has returned an error
	interrupted bool     // its deadline has also ended it, which skips the remaining hooks

	failedNode *actor.System // paused or crashed
	crash      bool
	failed     []string // its player, entities and clients
	inherited  []string // the entities that it took over from a leaving node before it crashed
}

func (a *audit) expectLeave(player, address string) {
	a.removeSpectator(player)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.left = append(a.exempt.left, player, address)
}

func (a *audit) expectClusterStop() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.clusterStop = true
}

func (a *audit) expectNoMajority() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.noMajority = true
}

func (a *audit) expectOverwork(names []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.overworked = names
}

// blamesOnlyCrash reports whether the error of a leave says no more than that the crashed node had taken over states.
func (a *audit) blamesOnlyCrash(err error) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.exempt.crash && !slices.ContainsFunc(strings.Split(err.Error(), "\n"), func(line string) bool {
		return !strings.HasSuffix(line, a.exempt.failedNode.Address()+" crashed during the leave, after it had taken them over")
	})
}

// excuseLeave reports whether a leave may end with err, and records that it has.
func (a *audit) excuseLeave(err error) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt.timedOut = len(a.exempt.overworked) > 0 && strings.Contains(err.Error(), "may be lost")
	a.exempt.interrupted = a.exempt.timedOut && errors.Is(err, context.DeadlineExceeded)
	return a.exempt.timedOut
}

func (a *audit) excusesSkippedHook(phase clusterd.Phase) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.exempt.interrupted && phase == clusterd.AfterLeave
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
	a.exempt.failedNode, a.exempt.failed = node, names
	for _, name := range names {
		delete(a.states, name)
		delete(a.tables, name)
	}
}

// expectGateway is called when a client connects to a node, which may have failed.
func (a *audit) expectGateway(l link) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if node := a.exempt.failedNode; node != nil && node.Address() == l.address && !a.exempt.crash {
		a.exempt.failed = append(a.exempt.failed, l.client)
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
// routee.
func (e exemptions) affects(name string) bool {
	return slices.Contains(e.failed, name) || e.hasFailure() && name == anyRoutee
}

// mayFollowIntoCrash reports whether a leaving node may have forwarded an ask to the crashed node. Its caller
// then times out: see "Lost messages" in docs/start/guarantees.md. handledBy is nil if no node handled the ask.
func (e exemptions) mayFollowIntoCrash(entity string, handledBy *actor.System) bool {
	return slices.Contains(e.inherited, entity) && (handledBy == nil || handledBy == e.failedNode)
}

// ranOutOfTime reports whether a node that sends or forwards the notes of a stream has failed to finish its leave.
func (e exemptions) ranOutOfTime(s stream) bool {
	return e.timedOut && (slices.Contains(e.overworked, s.from) || slices.Contains(e.overworked, s.to))
}

func (e exemptions) allowLoss(s stream) bool {
	return e.clusterStop || e.hasLeft(s.to) || e.affects(s.from) || e.affects(s.to) || e.ranOutOfTime(s)
}

// allowReordering is true only for notes to or from entities. In particular, the late publications of a
// stalled gateway must be dropped. The crash of a receiver is no reason.
func (e exemptions) allowReordering(s stream) bool {
	if !isEntity(s.from) && !isEntity(s.to) {
		return false
	}
	return e.affects(s.from) || isEntity(s.to) && e.affects(s.to) && !e.crash
}

const clientPrefix = "client"

func isClient(name string) bool { return strings.HasPrefix(name, clientPrefix) }

func isEntity(name string) bool { return strings.Contains(name, "/") }
