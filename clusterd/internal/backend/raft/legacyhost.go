package raft

import (
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/legacy"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
)

// This file connects package legacy to the driver.

// legacyHost implements [legacy.Host].
type legacyHost struct{ dr *Driver }

func (h legacyHost) FullState(shard uint32) *shardstate.State {
	if state := h.dr.State(int(shard)); state != nil && !state.InRows() && !h.dr.locals[shard].frozen.Load() {
		return state
	}
	return nil
}

func (h legacyHost) RowsBuilt(b legacy.Built)                  { h.dr.put(b) }
func (h legacyHost) RowsStaged(s legacy.Staged)                { h.dr.put(s) }
func (h legacyHost) Write(j storewriter.Job)                   { h.dr.disk.Put(j) }
func (h legacyHost) SnapshotWritten(r multiraft.SnapshotReady) { h.dr.put(r) }

func (h legacyHost) Replica(shard uint32) legacy.Replica {
	l := &h.dr.locals[shard]
	return legacy.Replica{Bytes: int64(l.size), Applied: l.applied, Stored: h.dr.layout.Current[shard].Index}
}

func (h legacyHost) Disk() legacy.Disk {
	s := h.dr.diskStats.Load()
	if s == nil {
		return legacy.Disk{}
	}
	return legacy.Disk{Space: s.space, Reserve: s.reserve, Short: s.pressure > 0 || s.fullness != hasSpace, Full: s.fullness == full}
}

func (dr *Driver) handleSnapshotWritten(now time.Time, in multiraft.SnapshotReady) {
	dr.legacySnapshots.Finish(now, in)
	if (legacyHost{dr}).FullState(in.Shard) == nil {
		in.Index = 0 // it must not replace the checkpoint of a conversion
	}
	dr.input(now, in)
}

// preload decodes a part of a snapshot that is about to be stored.
func (dr *Driver) preload(shard int, p *multiraft.StagedPart) {
	l := &dr.locals[shard]
	if p.Offset == 0 {
		l.incoming = legacy.NewIncomingSnapshot(p.Index, shardstate.New(dr.firstSlot(shard), dr.span()))
	}
	l.incoming.Add(p)
}

// queueSnapshotRead reads a part off the loop. Parts are read one at a time, because they must be sent in order.
func (dr *Driver) queueSnapshotRead(r multiraft.SnapshotRead) {
	if slices.Contains(dr.snapshotReads, r) {
		return // the machine repeats its requests while the disk is slow
	}
	dr.snapshotReads = append(dr.snapshotReads, r)
	if len(dr.snapshotReads) == 1 {
		dr.startSnapshotRead(r)
	}
}

func (dr *Driver) startSnapshotRead(r multiraft.SnapshotRead) {
	dr.access.scans.submit(func() {
		data, err := dr.readSnapshotPart(r)
		if err != nil {
			dr.log.Warn("snapshot cannot be read", "shard", r.Shard, "error", err)
			data = nil
		}
		dr.put(multiraft.SnapshotPart{Shard: r.Shard, Index: r.Index, To: r.To, Offset: r.Offset, Data: data})
	})
}

func (dr *Driver) handleSnapshotPart(now time.Time, in multiraft.SnapshotPart) {
	dr.input(now, in)
	dr.snapshotReads = dr.snapshotReads[1:]
	if len(dr.snapshotReads) > 0 {
		dr.startSnapshotRead(dr.snapshotReads[0])
	}
}

// readSnapshotPart reads from the store. The snapshot need not be the current one: a newer one may have been
// taken during its transfer.
func (dr *Driver) readSnapshotPart(r multiraft.SnapshotRead) (data []byte, err error) {
	for _, from := range []byte{layout.TakenHere, layout.Received} {
		data, err = layout.ReadSnapshot(dr.cfg.Store, r.Shard, from, r.Index, r.Offset, r.Max)
		if err != nil || len(data) > 0 {
			break
		}
	}
	return data, err
}

// dropSnapshots deletes snapshots that nobody needs.
func (dr *Driver) dropSnapshots(d multiraft.SnapshotDrop) {
	ops := layout.DropParts(nil, d.Shard, d.Index, dr.layout.Current[d.Shard])
	dr.disk.Put(storewriter.Job{Ops: ops, Frees: ops})
}

func (dr *Driver) installLegacy(in multiraft.Install) error {
	l := &dr.locals[in.Shard]
	st := shardstate.New(dr.firstSlot(int(in.Shard)), dr.span())
	if built := l.incoming.Finish(in.SnapshotMeta); built != nil {
		st = built
	} else if in.Size > 0 {
		holds := dr.layout.Current[in.Shard]
		if holds.Index != in.Index {
			return fmt.Errorf("snapshot %d is not stored", in.Index)
		}
		if err := layout.LoadState(st, dr.cfg.Store, in.Shard, holds, in.Size); err != nil {
			return err
		}
	}
	l.advance(in.Index)
	l.replace(st, nil)
	return nil
}
