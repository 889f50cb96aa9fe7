package durable_test

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// This file has the parts of TestRandomizedScenarios that concern majorities and drains.

// checkVoters requires that no shard on disks has shrunk. The replica of a lost disk may go before its replacement votes.
func (s *shape) checkVoters() {
	for _, r := range s.table() {
		least := s.voters[r.Shard]
		if s.lostDisk {
			least = min(least, least/2+1)
		}
		if !s.volatile && r.Voters > 0 && r.Voters < least {
			s.T.Errorf("shard %d has shrunk from %d voters: %+v", r.Shard, s.voters[r.Shard], r)
		}
		s.voters[r.Shard] = min(max(s.voters[r.Shard], r.Voters), s.cfg.Replicas)
	}
}

// stopInTurn stops all nodes under load, and requires that the shards return without the last one.
func (s *shape) stopInTurn() {
	last := s.one(isServingVoter)
	whole := !s.lost && len(s.nodes(isHost)) >= s.cfg.Replicas
	if s.cfg.Replicas < 3 || !whole || !s.others(last, 1, isServingVoter) {
		return
	}
	s.beforeFault(true, "all nodes stop in turn, and node %d last", last)
	s.meet(slices.DeleteFunc(s.nodes(anyRole), func(i int) bool { return i == last })...)
	cannotTakeOver := func(r role) bool { return !isServingVoter(r) }
	for _, i := range slices.Concat(s.nodes(cannotTakeOver), s.nodes(isServingVoter)) {
		if i != last {
			stopWithin(s.Kit, 8*time.Second, i)
			time.Sleep(time.Duration(s.options.Int64N(int64(2*rebuildAfter))) >> s.options.IntN(8))
		}
	}
	stopWithin(s.Kit, 8*time.Second, last)
	r := s.roles[last]
	delete(s.roles, last)
	s.startAll()
	s.Eventually("all shards have a primary without the last node", func() bool {
		return !slices.ContainsFunc(s.table(), func(r durable.Row) bool { return r.Primary == "" })
	})
	s.roles[last] = r
	s.Restart(last)
}

// endPause restarts a host that has left, if a shard lacks a majority. A fault can keep a hand-off from
// finishing.
func (s *shape) endPause() {
	paused := func(r durable.Row) bool { return len(s.holders(r)) <= r.Voters/2 }
	if s.volatile || !s.load.harmed.Load() || !slices.ContainsFunc(s.table(), paused) {
		return
	}
	for _, i := range slices.Sorted(maps.Keys(s.stopped)) {
		if _, runs := s.roles[i]; !runs {
			s.restart(i, s.stopped[i])
		}
	}
	clear(s.stopped)
}

func (s *shape) drainFor(i int, d time.Duration) drain.Status {
	service := s.Node(i).ServiceHandle().Attachment("durable").(drain.Service)
	service.DrainFor(d)
	s.drainsEnd.Store(max(s.drainsEnd.Load(), time.Now().Add(d).UnixNano()))
	return service.DrainStatus()
}

// beginDrain starts a drain that the next changes and faults meet, and that the operator gives up.
func (s *shape) beginDrain() {
	hosts := s.nodes(isHost)
	i, d := hosts[s.options.IntN(len(hosts))], time.Duration(s.options.Int64N(int64(2*rebuildAfter)))
	s.note("node %d is drained for %v", i, d)
	s.drainFor(i, d)
	time.Sleep(time.Duration(s.options.Int64N(int64(time.Second))) >> s.options.IntN(8))
}

// hasSuccessor reports whether a host other than node i may be a primary now.
func (s *shape) hasSuccessor(i int) bool {
	return slices.ContainsFunc(s.nodes(mayServe), func(j int) bool {
		status, err := durable.StatusOf(s.Node(j))
		return j != i && err == nil && status.StoreFault == nil
	})
}

// drainFully requires a drain to end, with every replica on another running host. The drain is suspended
// while no other host may be a primary, and a host takes no shards for two minutes after a failed read.
func (s *shape) drainFully(i int) {
	s.note("node %d is drained", i)
	fitBy := time.Now().Add(max(0, time.Until(s.ails)) + 2*time.Minute)
	for began := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		st := s.drainFor(i, time.Second)
		rows, _ := durable.Table(s.Node(i))
		short := slices.IndexFunc(rows, func(r durable.Row) bool {
			holders := append(slices.Clone(r.Replicas), r.Primary)
			return r.Primary == "" || len(holders) < s.cfg.Replicas || slices.Contains(holders, s.Address(i))
		})
		if st.Draining && st.Left == 0 && short < 0 {
			return
		}
		if time.Now().Before(fitBy) && !s.hasSuccessor(i) {
			began = time.Now()
		}
		if time.Since(began) > 20*time.Second { // earlier leaves have ended, and a paused shard cannot move
			s.awaitLeaves()
			s.endPause()
		}
		if time.Since(began) > 40*time.Second {
			s.T.Fatalf("the drain of node %d does not end: %+v among %+v\n%+v", i, st, s.roles, rows)
		}
	}
}
