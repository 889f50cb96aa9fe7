package homes

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Parts share their connection with heartbeats, which wait behind them. So the cargo that is
// under way to a member is bounded by how long it queues, as in LEDBAT (RFC 6817, section 2).
const (
	partSize    = 32 << 10 // bytes of cargo in one [Part]
	firstWindow = 2 * partSize
	maxWindow   = 1 << 20
	maxQueueing = 200 * time.Millisecond
)

// window is the send window of all hand-overs to one member.
type window struct {
	size     int           // bytes that may be unacknowledged
	open     int           // bytes that are
	fastest  time.Duration // the shortest round trip: one without a queue
	last     time.Duration // the latest round trip
	measured bool
	silent   bool // a part was sent four times, and the member has acknowledged nothing since
}

func (m *Machine) windowTo(n member.Node) *window {
	if m.windows[n] == nil {
		m.windows[n] = &window{size: firstWindow}
	}
	return m.windows[n]
}

// trimWindows forgets the windows that are not in use, in a new view: links change.
func (m *Machine) trimWindows() {
	maps.DeleteFunc(m.windows, func(_ member.Node, w *window) bool {
		return !slices.ContainsFunc(m.out, func(t *transfer) bool { return t.window == w })
	})
}

// acknowledged takes note of a part that has arrived, and of how long that took.
func (w *window) acknowledged(bytes int, took time.Duration) {
	if !w.measured || took < w.fastest {
		w.fastest, w.measured = took, true
	}
	switch {
	case took-w.fastest > maxQueueing:
		w.size = max(w.size-bytes/2, partSize)
	case w.open >= w.size: // a window that is not used says nothing of the link
		w.size = min(w.size+bytes, maxWindow)
	}
	w.open -= bytes
	w.last, w.silent = took, false
}

// RoundTrip returns that to the farthest member that was handed something lately; 0 if there is none.
// It is at most the longest pause between two sendings: a member that was silent seems very far.
func (m *Machine) RoundTrip() (longest time.Duration) {
	for _, w := range m.windows { // order: the maximum
		longest = max(longest, w.fastest)
	}
	return min(longest, 8*m.cfg.Retry)
}
