package banktest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// This file has the faults of TestRandomizedScenarios that last while progress is checked, and its drains.

const (
	// probeTimeout covers a failover, and the queue of an account whose handlers dawdle.
	probeTimeout = 15 * time.Second
	// suspectPause is how long work that ran beside fatal work may keep its account after a takeover of the
	// shard: see "Repeated crashes" in clusterd/internal/entities/recovery.md.
	suspectPause = 10 * time.Second
	// restTime is longer than the pause between two attempts to move a shard.
	restTime = 2 * time.Second
	// maxElections is how many elections of one shard a fault and the next plans can explain.
	maxElections = 10
	forever      = time.Hour
)

// service is what a cluster must still do. Each level includes the earlier ones.
type service int

const (
	reads service = iota
	deletions
	writes
)

// lastingFault injects one fault into a healthy cluster, and ends it only after the cluster has coped with it.
func (s *scenario) lastingFault() {
	s.endFaults()
	for range cardCount - len(s.cards.Known().Existing()) {
		s.must(s.insist(func(ctx context.Context) error { return s.cards.Issue(ctx, s.Node(1)) }))
	}
	s.awaitRest(s.allBut())
	s.Eventually("all replicas have caught up", func() bool { // a failed write is retried up to 2 s after its fault
		return !slices.ContainsFunc(s.allBut(), func(i int) bool {
			status, err := durable.StatusOf(s.Node(i))
			return err != nil || len(status.Behind) > 0
		})
	})
	for i := range s.systems { // a reply from each shard corrects what the caller has learned from a wrong clock
		s.must(s.insist(func(ctx context.Context) error { return s.cards.List(ctx, s.caller(i)) }))
	}
	i := s.victim()
	others := s.allBut(i)
	if s.drains && s.rnd.IntN(2) == 0 {
		defer s.keepDraining(others[s.rnd.IntN(len(others))])()
		time.Sleep(s.upTo(time.Second) >> s.rnd.IntN(8))
	}
	switch s.rnd.IntN(8) {
	case 0:
		s.crash(i)
		s.checkService(writes, others, others)
		s.restart(i)
	case 1:
		s.logf("node %d is frozen", i)
		s.Freeze(i)
		s.checkService(writes, others, others)
		s.Thaw(i)
	case 2:
		s.logf("node %d is cut off", i)
		s.Split([]int{i}, others)
		s.checkService(writes, others, others)
		s.HealAll()
	case 3, 4, 5:
		f := s.anyDiskFault()
		for f.Kind == faultydisk.FailsReads && s.readsFailed { // the other nodes may not take shards for two minutes
			f = s.anyDiskFault()
		}
		f.Until = time.Now().Add(forever)
		s.breakDisk(i, f)
		s.checkService(writes, others, nil)
	default:
		s.fillDisks()
	}
	s.logf("the fault ends")
	for _, disk := range s.disks[1:] {
		disk.Inject(faultydisk.Fault{})
	}
	s.Settle()
}

// fillDisks fills two or more disks, of which one may refuse all writes. A second one may follow once the
// shards rest, but no sooner: a move that it interrupts cannot end, and the shard serves nothing meanwhile.
func (s *scenario) fillDisks() {
	order, unwritable := s.rnd.Perm(s.nodes), s.rnd.IntN(3)
	refusal := faultydisk.Fault{Kind: faultydisk.RefusesAll, Until: time.Now().Add(forever)}
	for n, i := range order[:2+s.rnd.IntN(s.nodes-1)] {
		f := faultydisk.Fault{Kind: faultydisk.SaysFull, Until: refusal.Until, HasReserve: s.rnd.IntN(2) == 0}
		if n == 0 && unwritable > 0 {
			f = refusal
		}
		s.breakDisk(i+1, f)
	}
	s.checkService(deletions, s.allBut(), nil)
	if unwritable > 1 {
		s.unwritableShards = slices.DeleteFunc(s.table(1), func(r durable.Row) bool {
			return !s.hasReplica(order[0]+1, r) || !s.hasReplica(order[1]+1, r)
		})
		s.breakDisk(order[1]+1, refusal)
		s.checkService(reads, s.allBut(), nil)
		s.unwritableShards = nil
	}
}

// anyShard stands for the shard of a call that reads all shards, or whose shard is unknown.
const anyShard = -1

// unwritableShardMoves reports whether a move has been planned for the shard since most of its disks began to refuse
// all writes. The shard may then serve no reads: see "Stalled work" in docs/start/guarantees.md. The second disk can
// cause that plan itself, because it reports free space and so seems to have recovered until a write fails.
func (s *scenario) unwritableShardMoves(shard int) bool {
	return slices.ContainsFunc(s.unwritableShards, func(before durable.Row) bool {
		to := s.table(1)[before.Shard].To
		return (shard == anyShard || shard == before.Shard) && to != "" && to != before.To
	})
}

// checkService calls through the given nodes while the cluster reacts to a fault, and again once it rests with
// its replicas on the given hosts. With no hosts, replicas may be anywhere.
func (s *scenario) checkService(level service, via, hosts []int) {
	var probes sync.WaitGroup
	defer probes.Wait()
	probes.Go(func() { s.probe(level, via) })
	s.awaitTable(via[0], hosts)
	probes.Wait()
	if !s.T.Failed() {
		s.probe(level, via)
	}
	if s.T.Failed() {
		s.T.Fatalf("the table of node %d: %+v", via[0], s.table(via[0]))
	}
	if s.backupDue && s.saved == nil {
		s.must(s.backUp(s.agents[via[0]]))
	}
}

// probe makes calls to all shards through the nodes and the client, and requires that they succeed.
func (s *scenario) probe(level service, nodes []int) {
	var calls sync.WaitGroup
	defer calls.Wait()
	callers, n := append([]int{0}, nodes...), 0
	require := func(what string, shard int, timeout time.Duration, call func(context.Context, entity.Caller) error) {
		n++
		via := callers[n%len(callers)]
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(s.T.Context(), timeout)
			defer cancel()
			switch err := call(ctx, s.caller(via)); {
			case errors.Is(err, entity.ErrRetryable) && s.unwritableShardMoves(shard):
				s.logf("%s has failed during a move that cannot end: %v", what, err)
			case err != nil:
				s.T.Errorf("%s during the fault, %s through caller %d has failed: %v", timestamp(), what, via, err)
			}
		})
	}
	require("a listing", anyShard, probeTimeout, s.cards.List)
	require("a listing of IDs", anyShard, probeTimeout, s.cards.ListIDs)
	for shard, id := range s.spareCards() {
		require("a read or deletion", shard, probeTimeout, func(ctx context.Context, via entity.Caller) error {
			if err := s.cards.Read(ctx, via, id); err != nil || level < deletions {
				return err
			}
			return s.cards.Cancel(ctx, via, id)
		})
	}
	if level == writes {
		for range 2 * s.shards {
			require("a creation", anyShard, probeTimeout, s.cards.Issue)
		}
	}
	if level == reads || time.Now().Before(s.accountsHang) { // an account waits for its open write or hung call
		return
	}
	for i := range accountCount {
		require("a call to an account", anyShard, probeTimeout+s.accountsPause, func(ctx context.Context, via entity.Caller) error {
			req := bank.Request{Action: bank.Read, Account: fmt.Sprint(i)}
			res := s.books.Call(ctx, shortKeyBank.Teller(via), req)
			if res.Handled() && level == writes {
				req.Action, req.Transfer = bank.Debit, bank.Transfer{ID: fmt.Sprint("probe.", s.probes.Add(1)), To: "0", Cents: 1}
				res = s.books.Call(ctx, shortKeyBank.Teller(via), req)
			}
			if !res.Handled() {
				return errors.New(res.Error)
			}
			return nil
		})
	}
}

// spareCards returns the newest card of each shard. The load deletes the oldest ones.
func (s *scenario) spareCards() map[int]string {
	byShard := map[int]string{}
	for _, id := range s.cards.Known().Existing() {
		byShard[int(slots.Of(id))*s.shards/slots.Count] = id
	}
	return byShard
}

func (s *scenario) table(node int) []durable.Row {
	rows, err := durable.Table(s.Node(node))
	s.must(err)
	return rows
}

// elections returns the most elections that any shard has held between two tables.
func elections(before, after []durable.Row) (most int) {
	for shard := range before {
		if before[shard].Epoch > 0 {
			most = max(most, int(after[shard].Epoch)-int(before[shard].Epoch))
		}
	}
	return most
}

// awaitRest waits until each shard has all its replicas on the given nodes, and holds no more elections.
func (s *scenario) awaitRest(hosts []int) []durable.Row {
	s.T.Helper()
	return s.awaitTable(hosts[0], hosts)
}

// awaitTable waits until a node's table has had no election for restTime. If hosts are given, they must have
// the primaries and as many replicas as they can.
func (s *scenario) awaitTable(node int, hosts []int) []durable.Row {
	s.T.Helper()
	first, began := s.table(node), time.Now()
	for last, since := first, began; ; time.Sleep(50 * time.Millisecond) {
		table := s.table(node)
		unplaced := slices.ContainsFunc(table, func(r durable.Row) bool { return hosts != nil && !s.isPlaced(r, hosts) })
		if unplaced || elections(last, table) > 0 {
			since = time.Now()
		}
		switch last = table; {
		case elections(first, table) > maxElections || time.Since(began) > time.Minute:
			s.T.Fatalf("%s the shards do not come to rest on the nodes %v. In %v they went from and to:\n%+v\n%+v", timestamp(), hosts, time.Since(began), first, table)
		case time.Since(since) >= restTime:
			return table
		}
	}
}

func (s *scenario) isPlaced(r durable.Row, hosts []int) bool {
	holders := slices.DeleteFunc(slices.Clone(hosts), func(i int) bool { return !s.hasReplica(i, r) })
	served := slices.ContainsFunc(hosts, func(i int) bool { return r.Primary == s.Address(i) })
	return served && len(holders) == min(replicas, len(hosts)) && r.Voters == replicas && r.Filling == 0 && r.To == ""
}

func (s *scenario) hasReplica(node int, r durable.Row) bool {
	return r.Primary == s.Address(node) || slices.Contains(r.Replicas, s.Address(node))
}

// checkVoters requires that no shard has shrunk.
func (s *scenario) checkVoters(node int) {
	for _, r := range s.table(node) {
		if r.Voters > 0 && r.Voters < replicas {
			s.T.Errorf("%s a shard has shrunk: %+v", timestamp(), r)
		}
	}
}

func (s *scenario) drainOf(i int) drain.Service {
	return s.Node(i).ServiceHandle().Attachment("durable").(drain.Service)
}

// abandonDrain begins a drain that the operator gives up.
func (s *scenario) abandonDrain(i int, after time.Duration) {
	s.logf("node %d is drained for %v", i, after)
	s.drainOf(i).DrainFor(after)
	s.faultFor(after)
}

// keepDraining repeats the request, as pandoctl does. A drain cannot be canceled, but only expire.
func (s *scenario) keepDraining(i int) (abandon func()) {
	s.logf("node %d is drained from now on", i)
	var abandoned atomic.Bool
	service := s.drainOf(i)
	s.background.Go(func() {
		for ; !abandoned.Load(); time.Sleep(250 * time.Millisecond) {
			service.DrainFor(time.Second)
		}
	})
	return func() { abandoned.Store(true); s.faultFor(time.Second) }
}

// drainAndReplace requires a drain to end despite brief faults, and restarts the node with an empty disk.
func (s *scenario) drainAndReplace() {
	i := s.anyNode()
	s.logf("node %d is drained", i)
	if s.rnd.IntN(2) == 0 {
		s.breakDisksBriefly()
	}
	if !s.drainWithin(2*shortRebuild, i) {
		s.endFaults() // a drain waits while no other node may serve, for two minutes after failed reads
		if !s.drainWithin(progressBound, i) {
			s.T.Fatalf("%s the drain of node %d does not end: %+v\n%+v", timestamp(), i, s.drainOf(i).DrainStatus(), s.table(i))
		}
	}
	s.leave(i)
	s.replaceDisk(i)
	s.restart(i)
	s.Settle()
}

// drainWithin reports whether all replicas of a node have moved in time.
func (s *scenario) drainWithin(limit time.Duration, i int) bool {
	remains := func(r durable.Row) bool { return !s.isPlaced(r, s.allBut(i)) }
	for began := time.Now(); time.Since(began) < limit; time.Sleep(100 * time.Millisecond) {
		s.drainOf(i).DrainFor(drain.Lifetime)
		if status := s.drainOf(i).DrainStatus(); status.Draining && status.Left == 0 && !slices.ContainsFunc(s.table(i), remains) {
			return true
		}
	}
	return false
}
