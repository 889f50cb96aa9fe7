package raft

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/legacy"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/health"
)

// Once protocol 4 is finalized, each legacy shard is converted to rows:
//
//  1. Its primary ends the run, and proposes legacy.ConvertCommand instead of beginning the next.
//  2. A replica that applies the command freezes its state, and converts it to rows in memory. That happens
//     off the loop, where a large shard would delay the heartbeats of all others.
//  3. The replica writes those rows into an unused generation. Meanwhile it applies later commands to an
//     overlay over them, and the primary begins a new run.
//  4. Its first checkpoint makes that generation current.
//
// Until step 4 the old snapshot and the log stay, so a replica that restarts repeats steps 2 and 3.

// mayConvert reports whether this primary should convert a shard before it runs it again.
func (dr *Driver) mayConvert(shard uint32) bool {
	if !dr.converts || dr.rowsOf(shard) != nil || !dr.machine.AllHaveRoom(shard) || !dr.converter.Admit(shard) {
		return false
	}
	l, app := &dr.locals[shard], dr.cfg.Typed
	l.reservedKind = l.replica.Load().ReservedKind(func(kind string) bool { return app != nil && app.Kinds[kind] != nil })
	if l.reservedKind != "" {
		dr.converter.End(shard)
	}
	return l.reservedKind == ""
}

// allowConversion enables conversion if a stored protocol version permits it.
func (dr *Driver) allowConversion(protocol uint32) {
	// Rows would mistake a durable kind whose name has the prefix of typed kinds for one of those.
	dr.converts = protocol >= typed.Protocol4 && !slices.ContainsFunc(slices.Sorted(maps.Keys(dr.cfg.Kinds)), shardstate.IsTyped)
}

// advanceConversion ends the runs of the next shards to convert, and publishes the progress. It runs
// periodically.
func (dr *Driver) advanceConversion(now time.Time) {
	if !dr.converts || dr.machine == nil {
		return
	}
	var p ConversionProgress
	for shard := range uint32(len(dr.locals)) {
		l := &dr.locals[shard]
		if l.replica.Load() == nil {
			continue
		}
		p.Replicas++
		if l.rows.Load() != nil && !dr.converter.Active(shard) {
			continue
		}
		p.Left, p.BytesLeft = p.Left+1, p.BytesLeft+int64(l.size)
		p.ReservedKind = max(p.ReservedKind, l.reservedKind)
		switch serving := l.primary.Serving(); {
		case l.rows.Load() != nil || l.frozen.Load():
		case serving && !dr.pause.Paused() && dr.mayConvert(shard):
			dr.drainRun(now, int(shard))
		case serving || !l.primary.Leads():
			dr.converter.End(shard) // it may have been admitted earlier
		}
	}
	dr.setStatus(func(s *Status) {
		if was := s.Conversion; was.BytesLeft == 0 && p.BytesLeft > 0 {
			dr.log.Info("converting replicas to rows", "replicas", p.Left, "bytes", p.BytesLeft)
		} else if was.BytesLeft > 0 && p.BytesLeft == 0 {
			dr.log.Info("replicas are converted to rows")
		}
		s.Conversion = p
	})
}

// proposeConversion is step 1.
func (dr *Driver) proposeConversion(now time.Time, shard int) {
	err := dr.machine.Step(now, multiraft.Propose{Shard: uint32(shard), Level: multiraft.Quorum, Data: legacy.ConvertCommand})
	if err != nil {
		dr.locals[shard].primary.ConversionRefused()
		dr.nextRetry = cmp.Or(dr.nextRetry, now)
		return
	}
	dr.locals[shard].primary.ConversionProposed()
}

func isConversion(e multiraft.Entry) bool { return bytes.Equal(e.Data, legacy.ConvertCommand) }

// convert starts steps 2 and 3.
func (dr *Driver) convert(now time.Time, shard uint32) {
	if dr.rowsOf(shard) != nil {
		return
	}
	dr.locals[shard].frozen.Store(true)
	dr.setHold(now, shard, true)
	dr.converter.Convert(dr.rowsConfig(shard, dr.layout.NewGeneration()), dr.State(int(shard)))
}

// handleBuilt ends step 2, unless the replica was removed or replaced in the meantime.
func (dr *Driver) handleBuilt(now time.Time, in legacy.Built) {
	if dr.State(int(in.Shard)) != in.From || !dr.converter.Active(in.Shard) {
		return
	}
	deferred := dr.locals[in.Shard].deferred
	dr.setRows(in.Shard, in.Rows)
	for _, a := range deferred {
		dr.apply(now, a)
	}
	dr.reportSize(now, in.Shard)
	dr.beginRun(int(in.Shard))
}

// handleStaged starts step 4, unless the replica was removed or replaced in the meantime.
func (dr *Driver) handleStaged(now time.Time, in legacy.Staged) {
	if dr.rowsOf(in.Shard) != in.Rows || !dr.converter.Active(in.Shard) {
		return
	}
	in.Finish()
	dr.input(now, multiraft.Converted{Shard: in.Shard})
	dr.updateHold(now, in.Shard)
}

// ConversionProgress counts a node's replicas, and those that are still to be converted.
type ConversionProgress struct {
	Replicas, Left int
	BytesLeft      int64
	// ReservedKind is a stored durable kind whose name prevents the conversion of a shard, or "".
	ReservedKind string
}

// findings ignores empty replicas, which every new store converts.
func (p ConversionProgress) findings() []health.Finding {
	if p.BytesLeft == 0 {
		return nil
	}
	f := health.Finding{
		Condition: health.StoreConverting,
		Text:      fmt.Sprintf("it has converted %d of %d replicas to the new storage format; %d MB are left", p.Replicas-p.Left, p.Replicas, (p.BytesLeft-1)>>20+1),
		Remedy:    "wait; if there is no progress, free disk space on the nodes that have the least",
	}
	if p.ReservedKind != "" {
		f.Text += fmt.Sprintf("; the stored durable kind %q has a reserved prefix", p.ReservedKind)
		f.Remedy = "host that kind again, copy the entities that you need to another kind, delete them all, and remove the kind"
	}
	return []health.Finding{f}
}
