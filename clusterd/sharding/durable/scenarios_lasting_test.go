package durable_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// This file has the part of TestRandomizedScenarios in which faults last while progress is checked.

const (
	failoverTime = 3 * time.Second  // from the start of a fault until calls must succeed again
	quietTime    = 2 * time.Second  // without an election, after which the shards are at rest
	settleTime   = 30 * time.Second // the longest wait for that
)

// maxElections is more than one shard needs for a failover and the moves that follow it.
const maxElections = 15

// busyShard gets a burst of calls whenever a condition begins. Listings read it first, and so without delay.
const busyShard = 0

// These are the free bytes of a disk of 100 GiB that is below its reserve, and below half of it.
const fullSpace, criticalSpace = 200 << 20, 100 << 20

// scenarioDisk is a faulty disk that can also be short of space by a chosen amount.
type scenarioDisk struct {
	*faultydisk.Disk
	free atomic.Int64 // 0 if there is enough space
}

func (d *scenarioDisk) Space() (store.Space, error) {
	if free := d.free.Load(); free > 0 {
		return store.Space{Used: 100 << 30, Free: free}, nil
	}
	return d.Disk.Space()
}

// service is the most that a disk or a shard must do.
type service int

const (
	servesNothing   service = iota
	servesDeletions         // and reads
	servesAll
)

// outage is a period in which up to three conditions last together: faulty disks, drains, an absent node
// and a new one. Meanwhile:
//
//   - A shard serves all calls if a majority of its replicas is healthy, and reads and deletions if that
//     majority includes full disks.
//   - A listing that succeeds is complete, also at the moment when a condition begins.
//   - Replicas are rebuilt and drained, as far as healthy hosts can take them.
//   - The elections end.
type outage struct {
	*shape
	rnd    *rand.Rand
	probe  *probe
	faulty map[int]service // by node
	absent int             // the node that is down or partitioned, or 0
	drains map[int]bool    // by node

	ended    chan struct{}
	drainers sync.WaitGroup
	repairs  []func()
}

// drawOutages returns whether each round of the scenario ends with an outage. Each outage replaces one round.
// Most are in clusters whose shards can survive a faulty disk.
func (s *shape) drawOutages() []bool {
	n := s.lasting.IntN(3) / 2
	switch {
	case s.gentle:
		n = 0
	case s.cfg.Replicas >= 3 && !s.volatile:
		n = s.lasting.IntN(4)
	}
	rounds := make([]bool, 8-n)
	for _, round := range s.lasting.Perm(len(rounds))[:n] {
		rounds[round] = true
	}
	return rounds
}

// endure plays an outage, and then repairs the cluster.
func (s *shape) endure() {
	s.awaitLeaves()
	s.meet()
	if s.lasting.IntN(3) > 0 && len(s.nodes(isHost)) <= min(s.cfg.Replicas, 5) && len(s.roles) < 7 {
		j := s.Add() // replicas move only if there are more hosts than a shard needs
		s.note("node %d has joined as %+v", j, s.roles[j])
	}
	s.load.light.Store(true)
	if !s.ails.IsZero() {
		time.Sleep(time.Until(s.ails) + time.Second) // with the rest, this covers the backoff of a refused write
	}
	s.beforeFault(true, "an outage begins among %d nodes", len(s.roles))
	s.meet()
	s.delayLinks()
	o := &outage{
		shape: s, rnd: s.lasting, probe: newProbe(s.load, s.cfg.Shards),
		faulty: map[int]service{}, drains: map[int]bool{}, ended: make(chan struct{}),
	}
	o.run()
	for _, repair := range o.repairs {
		repair()
	}
	s.Settle()
}

// delayLinks gives each link a latency of its own. They differ up to eightfold, and are 0.1 to 13 ms.
func (s *shape) delayLinks() {
	least := 100 * time.Microsecond << s.lasting.IntN(5)
	for a := 1; a <= s.Len(); a++ {
		for b := 1; b < a; b++ {
			s.Slow(a, b, least+time.Duration(s.lasting.Int64N(int64(7*least))))
		}
	}
}

func (o *outage) run() {
	defer o.drainers.Wait()
	defer close(o.ended)
	defer o.probe.callers.Wait()
	defer o.load.light.Store(false)
	o.load.light.Store(false)
	o.probe.stock(3)
	conditions := []func(){o.fillDisks, o.fillDisks, o.breakDisks, o.breakDisks, o.drainHost, o.drainHost, o.removeNode, o.removeNode, o.addNode}
	for _, c := range o.rnd.Perm(len(conditions))[:[]int{1, 2, 2, 3, 3}[o.rnd.IntN(5)]] {
		time.Sleep(time.Duration(o.rnd.Int64N(int64(rebuildAfter))) >> o.rnd.IntN(8))
		o.probe.burst(o.rnd, o.Node(o.pick(anyRole)), busyShard)
		conditions[c]()
	}
	first := o.table()
	o.load.light.Store(true)
	o.revealFaults()
	time.Sleep(failoverTime)
	o.checkCalls()
	o.awaitQuiet(o.misplaced, o.hasOnlyStandbys)
	o.checkCalls()
	for _, r := range o.table() {
		if before := first[r.Shard].Epoch; before > 0 && r.Epoch > before+maxElections && !o.hasOnlyStandbys(r) {
			o.T.Errorf("got %d elections since the last fault began: %+v", r.Epoch-before, r)
		}
	}
}

// pick returns a node of such a role. Half of the time it prefers the primary of the busy shard.
func (o *outage) pick(such func(role) bool) int {
	nodes, primary := o.nodes(such), o.table()[busyShard].Primary
	if i := slices.IndexFunc(nodes, func(i int) bool { return o.Address(i) == primary }); o.rnd.IntN(2) == 0 && i >= 0 {
		return nodes[i]
	}
	return nodes[o.rnd.IntN(len(nodes))]
}

// pickDisks returns some hosts with disks, and arranges for the repair of those.
func (o *outage) pickDisks(tries int) []int {
	if o.volatile {
		return nil
	}
	picked := map[int]bool{}
	for range tries {
		i := o.pick(isHost)
		disk := o.faultyDisk[i]
		picked[i] = true
		o.repairs = append(o.repairs, func() {
			disk.Inject(faultydisk.Fault{})
			disk.free.Store(0)
			o.ails = time.Now()
		})
	}
	return slices.Sorted(maps.Keys(picked))
}

func (o *outage) fillDisks() {
	for _, i := range o.pickDisks(1 + o.rnd.IntN(2*len(o.roles))) {
		free := []int64{fullSpace, fullSpace, criticalSpace}[o.rnd.IntN(3)]
		o.note("the disk of node %d stays full, with %d MiB free", i, free>>20)
		o.faultyDisk[i].free.Store(free)
		o.faulty[i] = min(o.diskService(i), servesDeletions)
	}
}

func (o *outage) breakDisks() {
	f := faultydisk.Fault{Kind: faultydisk.RefusesAll, Until: time.Now().Add(time.Hour), Delay: time.Duration(o.rnd.IntN(400)) * time.Millisecond}
	if o.rnd.IntN(2) == 0 { // otherwise the commonest fault
		f.Kind = faultydisk.Kinds[o.rnd.IntN(len(faultydisk.Kinds))]
	}
	for _, i := range o.pickDisks(1 + o.rnd.IntN(2)) {
		o.note("the disk of node %d %s from now on (%v)", i, f.Kind, f.Delay)
		o.faultyDisk[i].Inject(f)
		o.faulty[i] = servesNothing
	}
}

// drainHost keeps draining a host, whether or not the others can take its replicas.
func (o *outage) drainHost() {
	i := o.pick(isHost)
	o.note("node %d is drained from now on", i)
	o.drains[i] = true
	service := o.Node(i).ServiceHandle().Attachment("durable").(drain.Service)
	o.drainers.Go(func() {
		for {
			service.DrainFor(time.Second)
			select {
			case <-o.ended:
				return
			case <-time.After(250 * time.Millisecond):
			}
		}
	})
	o.repairs = append(o.repairs, func() { o.drainFor(i, time.Second) })
}

// removeNode crashes a node or partitions it, if the others can continue as a cluster.
func (o *outage) removeNode() {
	i := o.pick(anyRole)
	if o.absent != 0 || !o.others(i, 2, votes) || !o.others(i, 1, isServingVoter) || o.volatile && !o.mayLoseCopy() {
		return
	}
	r := o.roles[i]
	o.absent = i
	delete(o.roles, i)
	o.meet()
	repair := func() { o.restart(i, r) }
	if o.rnd.IntN(2) == 0 {
		o.note("node %d stays down", i)
		o.Kill(i)
		o.disks.of(i).Crash()
	} else {
		o.note("node %d stays partitioned", i)
		for j := range o.Len() {
			o.Cut(i, j+1)
		}
		repair = func() { o.roles[i] = r }
	}
	o.repairs = slices.Insert(o.repairs, 0, o.HealAll, repair)
}

func (o *outage) addNode() {
	if len(o.roles) < 7 {
		i := o.Begin()
		if o.absent != 0 {
			o.Cut(i, o.absent)
		}
		o.delayLinks()
		o.Eventually("the new node is up", func() bool { return slices.Contains(o.Up(i), o.Address(i)) })
		o.note("node %d has joined as %+v", i, o.roles[i])
	}
}

func (o *outage) diskService(i int) service {
	if most, ok := o.faulty[i]; ok {
		return most
	}
	return servesAll
}

// holders returns the running hosts that have a complete replica of a shard.
func (s *shape) holders(r durable.Row) []int {
	return slices.DeleteFunc(s.nodes(isHost), func(i int) bool { return r.Primary != s.Address(i) && !slices.Contains(r.Replicas, s.Address(i)) })
}

// shardService returns the most that a majority of a shard's voters can do, with a possible primary among them.
func (o *outage) shardService(r durable.Row) service {
	// The absent primary may have proposed to remove a surplus voter, or to promote a replica whose disk has
	// failed since. Nobody can announce that change if the next voters lack a majority. See "Moving a replica"
	// in multiraft/protocol.md.
	holders, removed, added := o.holders(r), 0, 0
	failedNewcomer := func(i int) bool { return o.diskService(i) == servesNothing && !slices.Contains(holders, i) }
	switch {
	case o.absent == 0 || r.Primary != o.Address(o.absent):
	case r.Voters > o.cfg.Replicas:
		removed = 1
	case r.Filling > 0 && slices.ContainsFunc(o.nodes(isHost), failedNewcomer):
		added = 1
	}
	for _, level := range []service{servesAll, servesDeletions} {
		able := slices.DeleteFunc(slices.Clone(holders), func(i int) bool { return o.diskService(i) < level })
		if len(able)-removed > (r.Voters-removed+added)/2 && slices.ContainsFunc(able, func(i int) bool { return mayServe(o.roles[i]) }) {
			return level
		}
	}
	return servesNothing
}

// hasOnlyStandbys reports whether a shard may have no primary. Its standbys then take turns to look for one.
func (o *outage) hasOnlyStandbys(r durable.Row) bool {
	return !slices.ContainsFunc(o.holders(r), func(i int) bool { return mayServe(o.roles[i]) && o.diskService(i) > servesNothing })
}

// revealFaults calls each shard once. A node notices a failed disk only when it writes, and the outcome of
// that write may be unknown. On full disks, the load alone causes no write.
func (o *outage) revealFaults() {
	var calls sync.WaitGroup
	n := o.Node(o.nodes(anyRole)[0])
	for _, r := range o.table() {
		level := o.shardService(r)
		calls.Go(func() { _ = o.probe.call(n, r.Shard, level) })
	}
	calls.Wait()
}

// checkCalls requires each shard to serve what its replicas can, before the calls and after them.
func (o *outage) checkCalls() {
	before := o.table()
	errs := make([]error, len(before))
	var calls sync.WaitGroup
	least := servesAll
	for _, r := range before {
		n, level := o.Node(o.pick(anyRole)), o.shardService(r)
		least = min(least, level)
		calls.Go(func() { errs[r.Shard] = o.probe.call(n, r.Shard, level) })
	}
	calls.Wait()
	for _, r := range o.table() {
		if err := errs[r.Shard]; err != nil && o.shardService(r) >= o.shardService(before[r.Shard]) {
			o.T.Errorf("%s %v, although the shard was %+v and is %+v", time.Now().Format("04:05.000"), err, before[r.Shard], r)
		}
	}
	if err := o.probe.list(o.Node(o.pick(anyRole))); err != nil && least > servesNothing {
		o.T.Errorf("%s listing: %v, although all shards can serve: %+v", time.Now().Format("04:05.000"), err, o.table())
	}
}

// misplaced describes a shard with a healthy majority whose replicas are not where they could be, or returns "".
func (o *outage) misplaced() string {
	hosts := o.nodes(isHost)
	staying := slices.DeleteFunc(slices.Clone(hosts), func(i int) bool { return o.drains[i] })
	mayLead := func(i int) bool {
		status, err := durable.StatusOf(o.Node(i)) // a failed read counts for two minutes
		return mayServe(o.roles[i]) && err == nil && status.StoreFault == nil
	}
	drainsEnd := len(o.faulty) == 0 && len(staying) >= o.cfg.Replicas && slices.ContainsFunc(staying, mayLead)
	for _, r := range o.table() {
		holders := o.holders(r)
		othersFaulty := slices.ContainsFunc(hosts, func(i int) bool { return o.diskService(i) < servesAll && !slices.Contains(holders, i) })
		switch {
		case o.shardService(r) < servesAll:
		case len(holders) < min(o.cfg.Replicas, len(hosts)) && !othersFaulty:
			return fmt.Sprintf("a replica is not rebuilt: %+v", r)
		case drainsEnd && slices.ContainsFunc(holders, func(i int) bool { return o.drains[i] }):
			return fmt.Sprintf("a replica is not drained: %+v", r)
		}
	}
	return ""
}

// awaitQuiet waits until pending returns "", and only exempt shards have had an election for quietTime.
func (s *shape) awaitQuiet(pending func() string, exempt func(durable.Row) bool) {
	s.T.Helper()
	began := time.Now()
	first, last, changedAt := s.table(), s.table(), began
	for ; ; time.Sleep(100 * time.Millisecond) {
		rows := s.table()
		if !slices.EqualFunc(rows, last, func(a, b durable.Row) bool { return a.Epoch == b.Epoch || exempt(a) }) {
			last, changedAt = rows, time.Now()
		}
		fault := pending()
		if time.Since(changedAt) < quietTime {
			fault = fmt.Sprintf("the elections do not end:\n%+v\n%+v", first, rows)
		}
		if fault == "" {
			return
		}
		if time.Since(began) > settleTime {
			s.T.Fatalf("after %v among %+v: %s", settleTime, s.roles, fault)
		}
	}
}
