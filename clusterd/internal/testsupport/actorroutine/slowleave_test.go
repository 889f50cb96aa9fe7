package actorroutine

import (
	"context"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
)

const (
	leaveTimeout = 10 * time.Second // the default
	slowHook     = "slow"

	// maxStopTime lets the hand-off, which is never cut short, finish after the slowest BeforeLeave hook.
	maxStopTime = leaveTimeout / 5
)

// delay makes one wait of a leave long. It returns a function to call after the leave.
type delay struct {
	name  string
	begin func(r *routine, leaver int) (end func())
}

var delays = []delay{
	{"BeforeLeave hook", delayHook(clusterd.BeforeLeave)},
	{"HandedOver hook", delayHook(clusterd.HandedOver)},
	{"AfterLeave hook", delayHook(clusterd.AfterLeave)},
	{"entities", (*routine).delayEntities},
	{"long polls", (*routine).delayReplies},
	{"clients", (*routine).delayClients},
	{"subscriber", (*routine).delaySubscriber},
	{"peer", (*routine).delayPeer},
}

// slowLeave stops a node with a random half of the delays. It may run out of time only behind an endless
// flood, or if a BeforeLeave hook and slow entities have both taken their part.
func (r *routine) slowLeave(subject int) {
	r.members[subject].stop() // first, because the delays would slow its last asks
	chosen := map[string]bool{}
	for _, d := range delays {
		if chosen[d.name] = r.oneIn(2); chosen[d.name] {
			r.logf("slow %s", d.name)
			defer d.begin(r, subject)()
		}
	}
	if chosen["BeforeLeave hook"] && chosen["entities"] {
		r.expectOverwork(subject)
	}
	r.stop(subject)
}

func (r *routine) expectOverwork(leaver int) {
	r.audit.expectOverwork(append(r.dependents(leaver, 0), r.members[leaver].name))
}

// delayHook adds a hook that respects its context, and may need more time than it gets.
func delayHook(phase clusterd.Phase) func(*routine, int) func() {
	return func(r *routine, leaver int) func() {
		needs, called := r.between(leaveTimeout/5, leaveTimeout), make(chan struct{})
		r.Node(leaver).OnLeave(phase, slowHook, func(ctx context.Context) error {
			close(called)
			sleep(ctx, needs)
			return nil
		})
		return func() {
			select {
			case <-called:
			default:
				if !r.audit.excusesSkippedHook(phase) {
					r.T.Errorf("node %d has skipped its hook for the phase %q", leaver, phase)
				}
			}
		}
	}
}

// delayEntities slows Stopped, and the return of canceled work.
func (r *routine) delayEntities(leaver int) func() {
	r.slowStop.Store(&slowStop{r.members[leaver].sys, r.between(maxStopTime/10, maxStopTime)})
	return func() { r.slowStop.Store(nil) }
}

// delayReplies lets the other players make requests that take about as long as the leave may. Those of clients fit
// into the time for which a gateway waits.
func (r *routine) delayReplies(leaver int) func() {
	for _, p := range r.players() {
		if p == r.members[leaver] {
			continue
		}
		longest := leaveTimeout
		if p.client != nil {
			longest = leaveTimeout * 2 / 5
		}
		for _, how := range []method{withGo, byDelegate} {
			p.ask(entityID(shopKind, r.rnd.IntN(entitiesPerKind)), how, r.between(leaveTimeout/5, longest))
		}
	}
	return func() {}
}

// delayClients slows what the clients receive, but not so much that they give up on a gateway.
func (r *routine) delayClients(int) func() {
	r.readDelay.Store(int64(r.between(maxLatency/2, 2*maxLatency)))
	return func() { r.readDelay.Store(0) }
}

// delaySubscriber builds a backlog of publications on the leaving node.
func (r *routine) delaySubscriber(leaver int) func() {
	from, to := r.members[r.others(leaver)[0]], r.members[leaver]
	r.check(replays.Subscribe(to.node, must(actor.Spawn(to.sys, "", sink))))
	time.Sleep(transitTime)
	for range r.between(leaveTimeout/5, leaveTimeout) / codecTime {
		r.check(replays.Publish(from.node, bulky{}))
	}
	return func() {}
}

// delayPeer sends more from the leaving node than a slow link can carry, either briefly or without end.
func (r *routine) delayPeer(leaver int) func() {
	const size = 64 << 10 // what a connection carries per latency
	peer, latency := r.others(leaver)[0], r.between(maxLatency/2, maxLatency)
	r.Slow(leaver, peer, latency)
	lasts := leaveTimeout / 4
	if r.oneIn(2) {
		lasts = time.Hour
		r.expectOverwork(leaver)
	}
	to := spawnFor(r.members[leaver], r.members[peer], handler(func(*actor.Context[[]byte], []byte) {}))
	var sender sync.WaitGroup
	ctx, cancel := context.WithTimeout(r.T.Context(), lasts)
	sender.Go(func() {
		for sleep(ctx, latency*2/3) {
			to.Tell(make([]byte, size))
		}
	})
	time.Sleep(transitTime)
	return func() { cancel(); sender.Wait() }
}
