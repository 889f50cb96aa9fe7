package durable

import (
	"bytes"
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// newStillShell returns the shell of a host whose goroutines do not run, with one shard
// that has only this replica.
func newStillShell(t *testing.T, s store.Store) *shell {
	t.Helper()
	svc := newStillService(t, Config{Shards: 1, Store: s})
	sh, err := newShell(svc, true)
	if err != nil {
		t.Fatal(err)
	}
	svc.shell = sh
	sh.disk = &disk{store: s, wake: make(chan struct{}, 1)}
	return sh
}

// writeAll carries out what is queued for the disk.
func (sh *shell) writeAll(t *testing.T) {
	t.Helper()
	for jobs := sh.disk.nextBatch(); len(jobs) > 0; jobs = sh.disk.nextBatch() {
		for _, j := range jobs {
			if err := sh.disk.store.Apply(j.ops, j.sync); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestSnapshotUnderWayStaysReadable: a newer snapshot is taken while one is sent.
func TestSnapshotUnderWayStaysReadable(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	take := func(index uint64, data string) {
		ops := []store.Op{store.Put(partKey(0, takenHere, index, 0), []byte(data))}
		ops = sh.layout.ops(ops, multiraft.Write{Taken: &multiraft.SnapshotMeta{Index: index, Size: uint64(len(data))}})
		sh.disk.put(job{ops: ops})
		sh.writeAll(t)
	}
	take(10, "old")
	take(20, "new")
	for index, want := range map[uint64]string{10: "old", 20: "new"} { // order: each is for itself
		if got, err := sh.readSnapshotPart(multiraft.SnapshotRead{Index: index, Max: 100}); err != nil || string(got) != want {
			t.Errorf("snapshot %d: got %q, %v, want %q", index, got, err, want)
		}
	}
}

// TestInstallBeforeTheNext: one snapshot is durable, and a newer one that takes its
// place is to be written, in the same step.
func TestInstallBeforeTheNext(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	data := marshal(&durablepb.Shard{Run: 7})
	size := uint64(len(data))
	for _, index := range []uint64{10, 20} {
		sh.write(multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Part: &multiraft.StagedPart{Index: index, Data: data}}}})
		rd := multiraft.Ready{Batch: 2, Writes: []multiraft.Write{{Install: &multiraft.SnapshotMeta{Index: index, Size: size}}}}
		if index == 20 {
			rd.Installs = []multiraft.Install{{SnapshotMeta: multiraft.SnapshotMeta{Index: 10, Size: size}}}
		}
		sh.handleReady(sh.base, rd)
		sh.writeAll(t)
	}
	if r := sh.replica(0); r == nil || r.run != 7 || len(sh.status.Failed) > 0 {
		t.Errorf("got %+v, failed %v, want the state of the first", r, sh.status.Failed)
	}
}

// TestOneSnapshotOfAnIndex: replicas write the same state in other bytes. One that got a
// snapshot of an index takes none of its own there, or a third one that is being filled
// from it would get the first half of the one and the second of the other.
func TestOneSnapshotOfAnIndex(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	data := append(marshal(&durablepb.Shard{Run: 7}), 0xf8, 0x7f, 1) // and a field of its own
	meta := multiraft.SnapshotMeta{Index: 10, Size: uint64(len(data))}
	sh.write(multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Part: &multiraft.StagedPart{Index: 10, Data: data}}, {Install: &meta}}})
	sh.writeAll(t)
	sh.handleReady(sh.base, multiraft.Ready{
		Installs:  []multiraft.Install{{SnapshotMeta: meta}},
		Snapshots: []multiraft.SnapshotRequest{{Index: 5}}, // asked for before it came
	})
	sh.startSnapshots(time.Now())
	sh.snapshots.encoding.Wait()
	sh.writeAll(t)
	if got, err := sh.readSnapshotPart(multiraft.SnapshotRead{Index: 10, Max: 100}); err != nil || !bytes.Equal(got, data) {
		t.Errorf("the snapshot that others are sent is now %x, %v, want %x", got, err, data)
	}
}

// TestUnreadableReplicaStops: what a replica cannot read of its log or of a snapshot it
// must not leave out, or it would go on, and lead some day, with another state than the
// others.
func TestUnreadableReplicaStops(t *testing.T) {
	for name, rd := range map[string]multiraft.Ready{ // order: each is for itself
		"command":  {Applies: []multiraft.Apply{{Index: 3, Data: []byte("?")}, {Index: 4, Data: command(1, 1, "a", "b")}}},
		"snapshot": {Installs: []multiraft.Install{{SnapshotMeta: multiraft.SnapshotMeta{Index: 3, Size: 9}}}},
	} {
		t.Run(name, func(t *testing.T) {
			sh := newStillShell(t, new(store.Memory))
			m, err := multiraft.New(multiraft.Config{Self: sh.self, Boot: 1, Shards: 1}, nil)
			if err != nil {
				t.Fatal(err)
			}
			sh.machine = m
			if err := m.Step(sh.base, multiraft.Create{Group: 1, Members: []uint64{sh.self, sh.self + 1}}); err != nil {
				t.Fatal(err)
			}
			sh.drainReady(sh.base)
			if sh.locals[0].role.Role != multiraft.Replica {
				t.Fatalf("role %d, want a replica", sh.locals[0].role.Role)
			}
			sh.handleReady(sh.base, rd)
			sh.drainReady(sh.base)
			if l := &sh.locals[0]; l.role.Role != multiraft.None || l.replica.Load() != nil || len(sh.status.Failed) != 1 {
				t.Errorf("role %d, failed %v, want a replica that was stopped", l.role.Role, sh.status.Failed)
			}
		})
	}
}

// TestLeaseEndsWithTheOrderToTakeOver: a plan hands an idle shard over in one step. With
// the order to the next primary this one's lease is over, and its home must know before that
// leaves: the shell may be held up after it, while the next primary takes writes.
func TestLeaseEndsWithTheOrderToTakeOver(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	now, other := sh.base, sh.self+1
	both := map[uint64]*multiraft.Machine{}
	for _, id := range []uint64{sh.self, other} {
		m, err := multiraft.New(multiraft.Config{Self: id, Boot: id, Shards: 1}, nil)
		if err != nil {
			t.Fatal(err)
		}
		both[id] = m
		if err := m.Step(now, multiraft.Create{Group: 1, Members: []uint64{sh.self, other}}); err != nil {
			t.Fatal(err)
		}
	}
	for range 40 {
		for _, id := range []uint64{sh.self, other} {
			both[id].Tick(now)
			rd := both[id].Ready()
			for _, p := range rd.Packets {
				_ = both[p.To].Step(now, multiraft.Receive{From: id, Data: p.Data})
			}
			if rd.Batch != 0 {
				_ = both[id].Step(now, multiraft.Persisted{Batch: rd.Batch})
			}
		}
		now = now.Add(100 * time.Millisecond)
	}
	sh.machine = both[sh.self]
	if !sh.machine.CanServe(0, now) {
		t.Fatal("no primary")
	}
	sh.input(now, multiraft.Plan{View: 1, Rows: []multiraft.PlanRow{{Members: []uint64{sh.self, other}, Primary: other}}})
	sh.ends[0].Store(int64(time.Hour))
	sh.membership.byID, sh.membership.present = map[uint64]host{other: {node: member.Node{Address: "a:1"}}}, map[string]bool{"a:1": true}
	var serves []bool
	link := inlet{func(string, any) { serves = append(serves, sh.mayServe(0)) }}
	sh.svc.sys.Proto().ProcessRegistry.Add(link, groupPrefix+formatID(other)+"/"+formatID(sh.self))
	sh.drainReady(now)
	if len(serves) != 1 || serves[0] {
		t.Errorf("the home may serve as each packet leaves: got %v, want one packet and no lease", serves)
	}
}

// TestManyRunsInOneTerm: a primary has begun as many runs as its term has numbers. The
// replicas would skip the commands of a run with a lower number, though they are acknowledged.
func TestManyRunsInOneTerm(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	h := &home{svc: sh.svc, updates: updates{notified: true}} // nobody reads them but this test
	l, rep := &sh.locals[0], newReplica(0, sh.span())
	l.replica.Store(rep)
	l.home, l.role = h, multiraft.RoleChange{Role: multiraft.Primary, Term: 2}
	for n := range 1<<restartBits + 2 {
		sh.beginRun(0)
		if !rep.commit(&durablepb.Command{Run: l.run, Seq: 1}) {
			t.Fatalf("the first command of run %d is skipped", n)
		}
		l.run, h.updates.runChanges, sh.leaseChanged = 0, h.updates.runChanges[:0], sh.leaseChanged[:0]
	}
	sh.locals[0] = localShard{home: h, role: multiraft.RoleChange{Role: multiraft.Primary, Term: 3}} // as on the next primary
	l.replica.Store(rep)
	if sh.beginRun(0); !rep.commit(&durablepb.Command{Run: l.run, Seq: 1}) {
		t.Error("the first command of the next term is skipped")
	}
}

// TestFaultAfterASnapshotWasGivenUp: a full disk is reported also where the batch had a snapshot,
// which is left out first.
func TestFaultAfterASnapshotWasGivenUp(t *testing.T) {
	var told error
	d := &disk{
		store:   &store.Memory{Fault: func([]store.Op, bool) error { return store.ErrFull }},
		onFault: func(err error) { told = err }, onStats: func(diskStats) {}, quit: make(chan struct{}),
	}
	close(d.quit)
	if d.write([]job{{fail: func() {}}, {sync: true}}); !errors.Is(told, store.ErrFull) {
		t.Errorf("got %v, want ErrFull", told)
	}
}

// TestNextRunKnowsWhatWasAccepted: a command is refused while others, answered at Async,
// are in the log and not yet applied. The next run reads the shard's state, so it must
// not begin before they are in there.
func TestNextRunKnowsWhatWasAccepted(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	h := &home{svc: sh.svc, updates: updates{notified: true}} // nobody reads them but this test
	l := &sh.locals[0]
	l.replica.Store(newReplica(0, sh.span()))
	l.home, l.role, l.run = h, multiraft.RoleChange{Role: multiraft.Primary, Term: 2}, 9
	l.progress = progress{accepted: 2}
	sh.closeRun(sh.base, 0)
	sh.retryRuns(sh.base.Add(recheckAfter))
	for seq := range uint64(2) {
		if len(h.updates.runChanges) > 0 {
			t.Fatalf("with %d of 2 commands applied: %+v", seq, h.updates.runChanges)
		}
		sh.handleReady(sh.base, multiraft.Ready{Applies: []multiraft.Apply{{Index: 5 + seq, Data: command(9, seq+1, "a", "b")}}})
	}
	sh.retryRuns(sh.base.Add(2 * recheckAfter))
	if n := len(h.updates.runChanges); n != 2 || h.updates.runChanges[1].run == 0 {
		t.Errorf("turns of the home: got %+v, want an end and a begin", h.updates.runChanges)
	}
}

// TestTransferEndsWithItsContext: before the node has seen a view nobody takes the wish.
func TestTransferEndsWithItsContext(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	done := make(chan error, 1)
	go func() { done <- sh.transfer(ctx, 0, "b:1") }()
	select {
	case err := <-done:
		if !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want the context's error", err)
		}
	case <-time.After(5 * time.Second):
		t.Error("it waits for ever")
	}
}

// TestTransferToANodeWithoutReplica: the planner drops such a wish, so nobody may wait for it.
func TestTransferToANodeWithoutReplica(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	sh.membership.hosts = []host{{id: sh.self, node: member.Node{Address: "a:1"}}, {id: 7, node: member.Node{Address: "b:1"}}}
	sh.rows[0] = multiraft.Row{Index: 1, Primary: sh.self, Replicas: []uint64{sh.self}}
	if err := sh.handleTransfer(sh.base, transferRequest{to: "b:1"}); !errors.Is(err, ErrNoReplica) {
		t.Errorf("got %v, want ErrNoReplica", err)
	}
	sh.rows[0].Learners = []uint64{7}
	if err := sh.handleTransfer(sh.base, transferRequest{to: "b:1"}); err != nil {
		t.Errorf("to one that is being filled: %v", err)
	}
}

// TestStopEndsWithItsContext: the disk hangs in a write.
func TestStopEndsWithItsContext(t *testing.T) {
	var hangs atomic.Bool
	begun, release := make(chan struct{}), make(chan struct{})
	s := &store.Memory{Fault: func([]store.Op, bool) error {
		if hangs.Load() {
			close(begun)
			<-release
		}
		return nil
	}}
	sh := newStillShell(t, s)
	hangs.Store(true)
	sh.disk = newDisk(s, sh.diskFault, sh.publishDiskStats)
	sh.disk.put(job{sync: true})
	<-begun
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	done := make(chan struct{})
	go func() { sh.svc.Stop(ctx); close(done) }()
	select {
	case <-done:
	case <-time.After(5 * time.Second):
		t.Error("it waits for ever")
	}
	hangs.Store(false)
	close(release)
	<-sh.disk.ended
}

// TestUnreadableSnapshotStopsOneShard: the node starts, with its other shards.
func TestUnreadableSnapshotStopsOneShard(t *testing.T) {
	s := new(store.Memory)
	sh := newStillShell(t, s)
	err := s.Apply(sh.layout.ops(nil, multiraft.Write{
		Install: &multiraft.SnapshotMeta{Index: 3, Term: 1, Voters: []uint64{sh.self}, Size: 9}, // of which no part is there
		Group:   1, Hard: true, Term: 1, Commit: 3,
	}), true)
	if err != nil {
		t.Fatal(err)
	}
	sh = newStillShell(t, s)
	sh.svc.sys, sh.svc.timing = new(actor.System), engine.Fast()
	sh.svc.sys.Reincarnate(1)
	if err := sh.openMachine(sh.base, nil); err != nil {
		t.Fatal(err)
	}
	sh.machine.Tick(sh.base.Add(time.Minute)) // its only voter would lead
	sh.drainReady(sh.base.Add(time.Minute))
	if l := &sh.locals[0]; l.role.Role != multiraft.None || len(sh.status.Failed) != 1 {
		t.Errorf("role %d, failed %v, want a replica that was stopped", l.role.Role, sh.status.Failed)
	}
}

// A replica routes by its group's leader before that leader's first row arrives. A caller that has had
// a reply must not find the shard without a primary.
func TestRowNamesTheLeaderBeforeItsFirstBroadcast(t *testing.T) {
	for standby, want := range map[bool]string{false: "b:1", true: ""} {
		sh := newStillHome(t).svc.shell
		sh.membership.byID[2] = host{id: 2, node: member.Node{Address: "b:1"}, standby: standby}
		sh.publishAddresses()
		sh.changeRole(multiraft.RoleChange{Role: multiraft.Replica, Term: 1, Primary: 2})
		if got := sh.row(0).Primary; got != want {
			t.Errorf("standby %t: got the primary %q, want %q", standby, got, want)
		}
		sh.changeRole(multiraft.RoleChange{Role: multiraft.Replica, Term: 2})
		if got := sh.row(0).Primary; got != "" {
			t.Errorf("got the primary %q during an election, want none", got)
		}
	}
}
