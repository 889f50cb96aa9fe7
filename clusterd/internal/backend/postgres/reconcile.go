package postgres

import (
	"context"
	"encoding/json"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/fitness"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	reconcileInterval = 100 * time.Millisecond
	reportInterval    = time.Second
	primariesTimeout  = 10 * time.Second

	// A node that has handed over its shards forwards the messages that were on their way to it, until
	// none has come for lingerQuiet, and for maxLinger at most.
	lingerQuiet = 150 * time.Millisecond
	maxLinger   = 3 * time.Second
)

// reconciler ends the runs that this node must give up, and keeps the router and the other hosts
// informed. One goroutine owns it.
type reconciler struct {
	*Driver
	routes                    []route // as the router has them
	nextPeriodic              time.Time
	checkTypesBy              time.Time
	finishedAt, lastMessageAt time.Time
}

// route is where a shard's messages go. With the zero route they wait.
type route struct {
	to   member.Node
	run  uint64
	home router.Home
}

func (c *reconciler) reconcile(context.Context) {
	now := time.Now()
	c.mu.Lock()
	c.endRuns()
	periodic := !now.Before(c.nextPeriodic)
	if periodic {
		c.nextPeriodic = now.Add(reportInterval)
		c.rt.Monitor(now)
		c.compareVersions()
	}
	if periodic || c.table.Changed() {
		c.broadcast()
	}
	changed := c.updateRoutes()
	c.reportDrained(now)
	cutOff := !c.holdsLease() && c.missing.Overdue(now, c.cfg.missingGrace())
	c.mu.Unlock()
	c.gate.SetCutOff(cutOff)
	for _, shard := range changed { // without the lock, because the router delivers what has waited
		r := c.routes[shard]
		c.rt.Router().SetPrimary(shard, r.to, r.run, r.home)
	}
	c.checkTypes(now)
}

func (c *reconciler) endRuns() {
	leased, role := c.holdsLease(), c.gate.Role()
	if role == admission.Caller || role == admission.OtherProgram {
		c.table.SetPassive()
	}
	unfit := c.fitness.Stance(c.table.Self(), c.table.Candidates()) != fitness.Serve
	c.table.SetUnavailable(role != admission.Host || unfit || !leased && c.leaseFault.get() != nil)
	for r := range c.runs {
		if c.table.Planned(r.shard) != c.table.Self() {
			r.closing.Store(true)
		}
		if !leased || r.closing.Load() && r.fault.get() != nil {
			c.endRun(r)
		} else if r.closing.Load() && !r.busy {
			c.handOver(r)
		}
	}
}

func (c *reconciler) broadcast() {
	payload, _ := json.Marshal(c.table.Report()) // it has only numbers and booleans
	for _, h := range c.table.Hosts() {
		if h.Node != c.table.Self() {
			c.node.ServiceHandle().Post(h.Node, serviceName, payload)
		}
	}
}

// updateRoutes returns the shards whose routes have changed. Messages go to the planned owner, and wait
// there until it has claimed the shard.
func (c *reconciler) updateRoutes() (changed []int) {
	complete := true
	for shard := range c.shards {
		s, next := &c.shards[shard], route{to: c.table.Planned(shard)}
		switch r := s.run.Load(); {
		case next.to == member.Node{} || !c.mayCall():
			next = route{to: c.table.Self(), home: c.rt.Refuser()}
		case next.to != c.table.Self():
		case r == nil || r.closing.Load():
			next = route{}
		default:
			next.run, next.home = r.number, s.actor
		}
		if next != c.routes[shard] {
			c.routes[shard], changed = next, append(changed, shard)
		}
		_, run := c.table.Primary(shard)
		s.reachable.Store(run != 0)
		complete = complete && run != 0
	}
	if complete {
		c.started.Store(true)
	}
	return changed
}

// checkTypes starts the check of the stored types once the primaries can answer. A joining node takes no
// shards before that, so it does not wait long for a shard that nobody can claim.
func (c *reconciler) checkTypes(now time.Time) {
	if c.checkTypesBy.IsZero() || !c.holdsLease() {
		c.checkTypesBy = now.Add(primariesTimeout)
	}
	if c.mayHost() && (c.started.Load() || now.After(c.checkTypesBy)) {
		c.rt.CheckStoredNames()
	}
}

// reportDrained lets a leaving node continue once it has handed over its shards.
func (c *reconciler) reportDrained(now time.Time) {
	if c.rt.Router().TakeArrived() || c.rt.Router().Backlogged() {
		c.lastMessageAt = now
	}
	if !c.leaving || !c.table.Finished() {
		return
	}
	if c.finishedAt.IsZero() {
		c.finishedAt = now
	}
	limit := leavetime.Of(c.node.System()).Allow(c.finishedAt, maxLinger, leavetime.Rest)
	if now.Sub(c.lastMessageAt) >= lingerQuiet || now.Sub(c.finishedAt) >= limit {
		c.leaving = false
		c.node.ServiceHandle().Drained(serviceName)
	}
}
