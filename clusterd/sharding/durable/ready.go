package durable

import (
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// This file handles multiraft.Ready: packets to send, writes, committed commands and snapshots.

// drainReady handles the machine's output until there is none.
func (sh *shell) drainReady(now time.Time) {
	for sh.machine != nil {
		rd := sh.machine.Ready()
		sh.wake = rd.Wake
		sh.handleReady(now, rd)
		if rd.Batch == 0 && len(rd.Packets)+len(rd.Installs)+len(rd.Applies)+len(rd.Roles)+len(rd.Acks)+
			len(rd.Snapshots)+len(rd.Reads)+len(rd.Drops)+len(rd.Rows)+len(rd.Recoveries)+len(rd.Failures) == 0 {
			return
		}
	}
}

// handleReady does what one Ready asks for. Acknowledgements come before the roles: a
// primary that settles its last commands and ends its term in one step must not take
// them for lost.
func (sh *shell) handleReady(now time.Time, rd multiraft.Ready) {
	for _, shard := range rd.Leases {
		sh.leaseChanged = append(sh.leaseChanged, int(shard))
		if !sh.machine.CanServe(shard, now) { // a packet may let the next primary begin, however long the rest takes
			sh.ends[shard].Store(0)
		}
	}
	for _, p := range rd.Packets {
		sh.sendGroupPacket(p)
	}
	for _, in := range rd.Installs { // before a write that puts the next in its place
		sh.handleInstall(now, in)
	}
	sh.write(rd)
	for i, a := range rd.Applies {
		if sh.apply(now, a); i+1 == len(rd.Applies) || rd.Applies[i+1].Shard != a.Shard {
			sh.reportSize(now, a.Shard)
		}
	}
	for _, a := range rd.Acks {
		sh.handleAck(a)
	}
	for _, r := range rd.Roles {
		sh.changeRole(r)
	}
	for _, r := range rd.Snapshots {
		sh.queueSnapshot(r)
	}
	for _, r := range rd.Reads {
		sh.handleSnapshotRead(now, r)
	}
	for _, d := range rd.Drops {
		sh.dropSnapshots(d)
	}
	sh.mergeRows(rd.Rows, true)
	for _, r := range rd.Recoveries {
		sh.handleRecovery(r)
	}
	for _, f := range rd.Failures {
		sh.reportFailure(f)
	}
}

// write queues a batch for the disk.
func (sh *shell) write(rd multiraft.Ready) {
	if rd.Batch == 0 {
		return
	}
	var ops []store.Op
	for _, w := range rd.Writes {
		ops = sh.layout.ops(ops, w)
		if w.Destroy {
			sh.locals[w.Shard].incoming, sh.locals[w.Shard].size = nil, 0
		}
		if w.Part != nil {
			sh.preload(int(w.Shard), w.Part)
		}
	}
	batch := rd.Batch
	sh.disk.put(job{ops: ops, sync: rd.Sync, perShard: true, done: func() { sh.put(batchWritten{batch}) }})
}

// handleInstall replaces a shard's state by a snapshot that is durable here.
func (sh *shell) handleInstall(now time.Time, in multiraft.Install) {
	if err := sh.install(in); err != nil {
		sh.stopReplica(now, in.Shard, err)
		return
	}
	sh.reportSize(now, in.Shard)
}

// reportSize lets the groups know how large a shard is.
func (sh *shell) reportSize(now time.Time, shard uint32) {
	if r := sh.locals[shard].replica.Load(); r != nil {
		sh.locals[shard].size = r.size()
		sh.input(now, multiraft.Resized{Shard: shard, Bytes: sh.locals[shard].size})
	}
}

// stopReplica stops a replica that could not apply an entry or a snapshot.
func (sh *shell) stopReplica(now time.Time, shard uint32, err error) {
	sh.locals[shard].replica.Store(nil)
	sh.input(now, multiraft.Broken{Shard: shard, Err: err})
}

func (sh *shell) install(in multiraft.Install) error {
	l := &sh.locals[in.Shard]
	r := newReplica(sh.firstSlot(int(in.Shard)), sh.span())
	if built := l.incoming.finish(in.SnapshotMeta); built != nil {
		r = built
	} else if in.Size > 0 {
		holds := sh.layout.current[in.Shard]
		if holds.index != in.Index {
			return fmt.Errorf("snapshot %d is not stored", in.Index)
		}
		if err := r.load(sh.svc.cfg.Store, in.Shard, holds, in.Size); err != nil {
			return err
		}
	}
	l.advance(in.Index)
	l.replica.Store(r)
	return nil
}

// advance notes how far the state is. A snapshot that has nothing newer is of no more use.
func (l *localShard) advance(index uint64) {
	if l.applied = index; l.incoming != nil && l.incoming.index <= index {
		l.incoming = nil
	}
}

// apply carries out a committed command.
func (sh *shell) apply(now time.Time, a multiraft.Apply) {
	l := &sh.locals[a.Shard]
	r := l.replica.Load()
	if r == nil {
		return // given up
	}
	l.advance(a.Index)
	run, seq, ok, err := l.run, a.ID>>levelBits, false, error(nil)
	if own := l.takeOwnCommand(seq); own != nil {
		ok = r.commit(own)
	} else if run, seq, ok, err = r.apply(a.Data); err != nil {
		sh.stopReplica(now, a.Shard, err)
		return
	}
	if ok && run == l.run {
		l.progress.applied = seq
		sh.notifyProgress(l)
		if l.closing && l.drained() {
			sh.endRun(int(a.Shard))
		}
	}
}

// takeOwnCommand returns the command that this run has proposed under a number, or nil. Thus the primary
// need not decode its own commands.
func (l *localShard) takeOwnCommand(seq uint64) *durablepb.Command {
	if seq == 0 || len(l.own) == 0 || l.own[0].GetSeq() != seq {
		return nil
	}
	cmd := l.own[0]
	l.own[0] = nil
	l.own = l.own[1:]
	return cmd
}

// handleProposal proposes a home's command. That of a run that is over is dropped: the home learns of the
// run's end.
func (sh *shell) handleProposal(now time.Time, p proposal) {
	l := &sh.locals[p.shard]
	seq := p.cmd.GetSeq()
	if l.run != p.cmd.GetRun() || l.closing {
		return
	}
	if sh.diskStalled() {
		sh.closeRun(now, p.shard)
		return
	}
	err := sh.machine.Step(now, multiraft.Propose{Shard: uint32(p.shard), ID: seq<<levelBits | uint64(p.level), Level: levelOf(p.level), Data: p.data})
	if err != nil {
		sh.svc.log.Debug("durable proposal refused", "shard", p.shard, "error", err)
		sh.closeRun(now, p.shard)
		return
	}
	l.unacked++
	l.own = append(l.own, p.cmd)
	l.progress.accepted = seq
	sh.notifyAccepted(l)
}

// levelBits is how many bits of a proposal's id tell its level; the others are its number.
const levelBits = 2

// restartBits is how many bits of a run's number count its restarts in a term. More
// restarts than that take the numbers of the next term.
const restartBits = 20

// handleSnapshotRead gives the machine a piece of a snapshot.
func (sh *shell) handleSnapshotRead(now time.Time, r multiraft.SnapshotRead) {
	data, err := sh.readSnapshotPart(r)
	if err != nil {
		sh.svc.log.Warn("snapshot cannot be read", "shard", r.Shard, "error", err)
		data = nil
	}
	sh.input(now, multiraft.SnapshotPart{Shard: r.Shard, Index: r.Index, To: r.To, Offset: r.Offset, Data: data})
}

// readSnapshotPart reads from the store. The snapshot need not be the current one: a newer one may have been
// taken during its transfer.
func (sh *shell) readSnapshotPart(r multiraft.SnapshotRead) (data []byte, err error) {
	for _, from := range []byte{takenHere, received} {
		data, err = readSnapshot(sh.svc.cfg.Store, r.Shard, from, r.Index, r.Offset, r.Max)
		if err != nil || len(data) > 0 {
			break
		}
	}
	return data, err
}

// dropSnapshots deletes snapshots that nobody needs.
func (sh *shell) dropSnapshots(d multiraft.SnapshotDrop) {
	ops := dropParts(nil, d.Shard, d.Index, sh.layout.current[d.Shard])
	sh.disk.put(job{ops: ops, frees: ops})
}

// reportFailure reports a replica that was stopped.
func (sh *shell) reportFailure(f multiraft.Failure) {
	sh.svc.log.Error("replica of a shard stopped", "shard", f.Shard, "error", f.Err)
	sh.setStatus(func(s *Status) { s.Failed = append(s.Failed[:len(s.Failed):len(s.Failed)], int(f.Shard)) })
}
