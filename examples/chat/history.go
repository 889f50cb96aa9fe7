package main

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/examples/chat/chatpb"
)

// A room always keeps replayLines. It keeps more, up to the other two limits, for sessions that
// missed some.
const (
	replayLines  = 100
	historyLines = 1000
	historyBytes = 256 << 10
)

// history is the newest lines of a room or of a session, by growing seq.
type history struct {
	lines []*chatpb.Line
	bytes int
	limit int // lines; 0 = historyLines
}

// add appends a line that is newer than all others, and drops the oldest ones
// that are too many.
func (h *history) add(l *chatpb.Line) {
	h.lines = append(h.lines, l)
	h.bytes += size(l)
	limit := h.limit
	if limit == 0 {
		limit = historyLines
	}
	drop := 0
	for n := len(h.lines); n-drop > limit || h.bytes > historyBytes && n-drop > replayLines; drop++ {
		h.bytes -= size(h.lines[drop])
		h.lines[drop] = nil // the backing array would keep the line alive
	}
	h.lines = h.lines[drop:]
}

// reset replaces all lines. They must be sorted by seq.
func (h *history) reset(lines []*chatpb.Line) {
	h.lines, h.bytes = nil, 0
	for _, l := range lines {
		h.add(l)
	}
}

// merge adds the lines whose seq is not there yet. It drops all before a missing line, because a
// session keeps asking for each line from the oldest on.
func (h *history) merge(lines []*chatpb.Line) {
	all := slices.Concat(h.lines, lines)
	slices.SortStableFunc(all, func(a, b *chatpb.Line) int { return compareSeq(a, b.GetSeq()) })
	all = slices.CompactFunc(all, func(a, b *chatpb.Line) bool { return a.GetSeq() == b.GetSeq() })
	first := max(len(all)-1, 0)
	for first > 0 && all[first-1].GetSeq()+1 == all[first].GetSeq() {
		first--
	}
	h.reset(all[first:])
}

// after returns the lines whose seq is greater. The lines are shared with h and never nil.
func (h *history) after(seq uint64) []*chatpb.Line {
	i, _ := slices.BinarySearchFunc(h.lines, seq+1, compareSeq)
	return slices.Clone(h.lines[i:])
}

// oldest returns the seq of the first line, 0 if there is none.
func (h *history) oldest() uint64 {
	if len(h.lines) == 0 {
		return 0
	}
	return h.lines[0].GetSeq()
}

// newest returns the last n lines or as many as there are.
func (h *history) newest(n int) []*chatpb.Line {
	return slices.Clone(h.lines[max(0, len(h.lines)-n):])
}

func compareSeq(l *chatpb.Line, seq uint64) int { return cmp.Compare(l.GetSeq(), seq) }

// size estimates a line's encoded size in bytes.
func size(l *chatpb.Line) int { return len(l.GetText()) + len(l.GetUser()) + len(l.GetAuthor()) + 32 }
