package replica

import (
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// This file transfers the entries of a pull: the Fetch requests, and their replies.

// fetchLeaves is how many leaves are asked for at a time.
const fetchLeaves = 16

// fetchBytes is about how much of its own entries a store reads for one Fetch. A partition of any
// size is in one leaf, so a Fetch may end within a leaf, and the next one resumes there.
const fetchBytes = 1 << 20

// fetchAmount is how much of a leaf is loaded at a time for a Fetch.
var fetchAmount = amount{fetchBytes/rowBytes + 1, fetchBytes}

// maxSkippedBytes bounds the entries that a store loads for a Fetch without sending them. Beyond that it
// sends them anyway, which makes the peer ask for a smaller piece.
const maxSkippedBytes = 8 * fetchBytes

// continuePull runs the next step of a range's pull as a task, unless the pull ends first.
func (m *Machine) continuePull(r *keyRange, step func(r *keyRange)) {
	pl := r.pull
	pl.busy = true
	m.startFunc(func() {
		if r.pull == pl {
			step(r)
		}
	})
}

// fetchNext asks for the next leaves that differ, or finishes the pull.
func (m *Machine) fetchNext(r *keyRange) {
	pl := r.pull
	q, nextLeaf, pos := m.planFetch(r)
	if m.mustLoad() {
		return
	}
	if len(q.Leaves) == 0 {
		m.finishPull(r)
		return
	}
	pl.inflight, pl.nextLeaf, pl.pos, pl.busy = q.Leaves, nextLeaf, pos, false
	pl.id, pl.expires = m.rtt.NextID(m.now), m.now.Add(m.rtt.Timeout(m.now, 2*resendAfter))
	m.sendPacket(&ringpb.Packet{To: pl.from, Range: uint32(r.id), Phase: r.epoch(), Id: pl.id, Round: uint32(m.node)}, &ringpb.Packet_Fetch{Fetch: q})
}

// planFetch returns the next Fetch of a pull, and where the following one resumes. A damaged replica asks
// for all leaves: the sums may be older than what it has lost.
func (m *Machine) planFetch(r *keyRange) (q *ringpb.Fetch, leaf int, resume string) {
	pl, q, size := r.pull, &ringpb.Fetch{}, 0
	for leaf, resume = pl.nextLeaf, pl.pos; leaf < leaves && len(q.Leaves) < fetchLeaves; leaf++ {
		if r.leafSum(leaf) == pl.sums.Leaves[leaf] && !r.state.Damaged && !m.cfg.off.exact {
			continue
		}
		have := &ringpb.Leaf{Leaf: uint32(leaf)}
		if resume > r.leafStart(leaf) {
			have.From = []byte(resume)
		}
		if pl.until > r.leafStart(leaf) {
			have.To = []byte(pl.until)
		}
		for pos, e := range r.leafEntries(leaf, have.From, have.To, fetchAmount) {
			if size >= fetchBytes {
				have.To = []byte(pos)
				break
			}
			size += proto.Size(e) + rowBytes
			have.Keys, have.Sums = append(have.Keys, hashOf(pos)), append(have.Sums, sumOf(e))
			have.Stamps, have.Times = append(have.Stamps, supersedesBefore(e)), append(have.Times, writeTime(e))
		}
		q.Leaves = append(q.Leaves, have)
		resume = string(have.To)
		if resume != "" {
			break
		}
	}
	return q, leaf, resume
}

// supersedesBefore returns the stamp below which a value adds nothing to an entry. Any value may add
// cells to a wide row.
func supersedesBefore(e *ringpb.Entry) int64 {
	if e.Kind == ringpb.Kind_ROW {
		return math.MinInt64
	}
	return e.Time
}

// handleFetch replies with the entries that the peer lacks, and with the keys that the peer still has
// although their tombstones were purged.
func (m *Machine) handleFetch(r *keyRange, p *ringpb.Packet, q *ringpb.Fetch) error {
	out, size, skipped := &ringpb.FetchReply{}, 0, 0
	for _, l := range q.Leaves {
		if l.Leaf >= leaves || len(l.Keys) != len(l.Times) || len(l.Keys) != len(l.Sums) || len(l.Keys) != len(l.Stamps) {
			return ErrMalformed
		}
		if size >= maxReplyBytes {
			break
		}
		theirs := map[uint64]int{}
		for i, k := range l.Keys {
			theirs[k] = i
		}
		whole, sum := true, uint64(0)
		for pos, e := range r.leafEntries(int(l.Leaf), l.From, l.To, fetchAmount) {
			sum += mix(hashOf(pos), sumOf(e))
			i, has := theirs[hashOf(pos)]
			delete(theirs, hashOf(pos))
			older := has && e.Time < l.Stamps[i] && l.Times[i] > r.state.LowWatermark && !e.Deleted && e.Siblings == nil && e.Kind == ringpb.Kind_VALUE // for sure
			if (older || has && l.Sums[i] == sumOf(e)) && skipped < maxSkippedBytes {
				skipped += ValueBytes(e)
				continue
			}
			if size >= maxReplyBytes {
				whole = false
				break
			}
			out.Entries = append(out.Entries, e)
			size += proto.Size(e)
		}
		switch {
		case m.mustLoad(): // the loop continues only to request the other leaves in the same read
		case !whole || len(l.From) > 0:
		case len(l.To) == 0:
			m.verify(r, int(l.Leaf), sum)
		default: // the first piece is done once all of the leaf is verified
			whole = m.checkLeaf(r, int(l.Leaf))
		}
		if !whole {
			break // it is asked again
		}
		for k, i := range theirs { // order: sorted below
			if l.Times[i] <= r.state.LowWatermark {
				out.Purged = append(out.Purged, k)
			}
		}
		out.Leaves++
	}
	if m.mustLoad() {
		return nil
	}
	slices.Sort(out.Purged)
	out.Damaged = r.state.Damaged
	m.sendReply(p, r, &ringpb.Packet_FetchReply{FetchReply: out})
	return nil
}

// handleFetchReply checks the reply to a Fetch and starts to merge it.
func (m *Machine) handleFetchReply(r *keyRange, p *ringpb.Packet, f *ringpb.FetchReply) error {
	m.rtt.Observe(m.now, p.Id, maxRoundTrip)
	pl := r.pull
	if pl == nil || pl.busy || pl.from != p.From || pl.id != p.Id || p.Round != uint32(m.node) || int(f.Leaves) > len(pl.inflight) {
		return nil
	}
	if f.Damaged && r.state.FilledPhase < r.epoch() && !m.onlySource(r) {
		m.endPull(r) // with its low watermark, what it lacks would count as deleted
		return nil
	}
	if !r.allValid(f.Entries) {
		m.endPull(r)
		return ErrMalformed
	}
	m.continuePull(r, func(r *keyRange) { m.mergeFetched(r, f) })
	return nil
}

// mergeFetched merges the reply to a Fetch and continues the pull.
func (m *Machine) mergeFetched(r *keyRange, f *ringpb.FetchReply) {
	pl := r.pull
	whole := !pl.handOff && !f.Damaged // it has all that was not deleted up to its low watermark
	var purged []row
	if whole {
		purged = r.purgedRows(f)
	}
	r.readForMerge(f.Entries...)
	if m.mustLoad() {
		return
	}
	before := r.sum
	for _, e := range f.Entries {
		pos := PositionOf(e)
		old := r.rows.get(pos)
		if !m.takeSpace(r, old, e) {
			pl.overflowed = !m.cfg.off.overflow
			continue
		}
		if whole && old != nil && writeTime(old) <= pl.sums.LowWatermark {
			m.set(r, pos, old, e) // the key may have been deleted in between
		}
		m.merge(r, e)
	}
	for _, at := range purged {
		m.set(r, at.pos, at.entry, nil)
	}
	if int(f.Leaves) < len(pl.inflight) {
		rest := pl.inflight[f.Leaves] // it did not fit
		pl.nextLeaf, pl.pos = int(rest.Leaf), string(rest.From)
	}
	pl.until = ""
	if f.Leaves == 0 && len(f.Entries) > 0 && r.sum == before {
		// All was refused, so the same question would get the same answer. One that ends behind these entries fits.
		pl.until = PositionOf(f.Entries[len(f.Entries)-1]) + "\x00"
	}
	m.continuePull(r, m.fetchNext)
}

// purgedRows returns the entries that were deleted on all replicas while this one was away.
func (r *keyRange) purgedRows(f *ringpb.FetchReply) (rows []row) {
	if len(f.Purged) == 0 {
		return nil
	}
	replaced := map[string]bool{}
	for _, e := range f.Entries {
		replaced[PositionOf(e)] = true
	}
	for _, l := range r.pull.inflight {
		for pos, e := range r.leafEntries(int(l.Leaf), l.From, l.To, fetchAmount) {
			if _, found := slices.BinarySearch(f.Purged, hashOf(pos)); found && writeTime(e) <= r.pull.sums.LowWatermark && !replaced[pos] {
				rows = append(rows, row{pos, e})
			}
		}
	}
	return rows
}
