package index

import (
	"bytes"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file has the transitions of a shard's notes on its indexes. A pass visits each entity of the shard once.

const (
	// maxSkippedIDs bounds the skipped entities that a note names.
	maxSkippedIDs = 32
	// witnessIndex is the note of an index that no program declares. Stored notes in which it is missing
	// or undeclared were last written by a release that recorded no declarations, so theirs are invalid.
	witnessIndex = shardstate.TypedPrefix + "pando.witness"
)

// notesByIndex holds the progress of a shard's indexes, by the kind of their groups.
type notesByIndex = map[string]*durablepb.IndexProgress

// declaredIndex is an index of the program.
type declaredIndex struct {
	kind                 string // of the listed entities
	declaration, program []byte // see typed.Index
}

// adoptIndexes updates the notes for the program of a new primary. It reports whether they must be committed
// before an entity changes.
func adoptIndexes(notes notesByIndex, declared map[string]declaredIndex) (urgent bool) {
	trusted := notes[witnessIndex].GetPhase() == durablepb.IndexProgress_READY
	delete(notes, witnessIndex)
	for index, p := range notes { // order: indexes are independent
		d, isDeclared := declared[index]
		switch {
		case p.Phase == durablepb.IndexProgress_UNDECLARED:
		case !isDeclared:
			notes[index], urgent = &durablepb.IndexProgress{Phase: durablepb.IndexProgress_UNDECLARED, Kind: p.Kind}, true
		case !trusted || !bytes.Equal(p.Declaration, d.declaration):
			p.Declaration, p.Program, urgent = d.declaration, d.program, true
			invalidateEntries(p)
		case !bytes.Equal(p.Program, d.program):
			precautionary := (!p.Stale || p.Precautionary) && len(p.Skipped) == 0
			invalidateEntries(p)
			p.Program, p.Precautionary, urgent = d.program, precautionary && p.Stale, true
		}
	}
	for index, d := range declared { // order: the same
		if p := notes[index]; p == nil || p.Phase == durablepb.IndexProgress_UNDECLARED {
			notes[index] = &durablepb.IndexProgress{Kind: d.kind, Declaration: d.declaration, Program: d.program}
			urgent = urgent || p.GetAfter() != "" // a removal must not continue from there
		}
	}
	if len(declared) > 0 {
		notes[witnessIndex] = &durablepb.IndexProgress{Phase: durablepb.IndexProgress_READY, Kind: witnessIndex}
	}
	return urgent
}

// invalidateEntries records that any entry may be wrong. The first pass continues, because lists wait for it.
func invalidateEntries(p *durablepb.IndexProgress) {
	p.Precautionary = false
	if p.Phase == durablepb.IndexProgress_BUILDING {
		p.Stale = p.After != ""
		return
	}
	p.Skipped = nil
	requestPass(p)
}

func requestPass(p *durablepb.IndexProgress) {
	p.Stale, p.After, p.Visited, p.MoreSkipped = true, "", 0, 0
}

// advancePass records the visit of a page, which ends the pass unless there are more.
func advancePass(p *durablepb.IndexProgress, ids, skipped []string, more bool) {
	recordSkips(p, ids, skipped)
	p.After, p.Visited = "", p.Visited+uint64(len(ids))
	switch {
	case more:
		p.After = ids[len(ids)-1]
	case p.Phase == durablepb.IndexProgress_BUILDING:
		p.Phase = durablepb.IndexProgress_BUILT
		if p.Stale {
			requestPass(p)
		}
	default:
		p.Stale, p.Precautionary = false, false
	}
}

// recordSkips records which of some visited entities were skipped.
func recordSkips(p *durablepb.IndexProgress, visited, skipped []string) {
	p.Skipped = slices.DeleteFunc(p.Skipped, func(id string) bool { return slices.Contains(visited, id) })
	for _, id := range skipped {
		if len(p.Skipped) < maxSkippedIDs {
			p.Skipped = append(p.Skipped, id)
		} else {
			p.MoreSkipped++
		}
	}
}
