package placement

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Parts share their connection with heartbeats, which wait behind them. So the state that is
// under way to a member is bounded by how long it queues, as in LEDBAT (RFC 6817, section 2).
const (
	partSize      = 32 << 10 // bytes of state in one [Part]
	initialWindow = 2 * partSize
	maxWindow     = 1 << 20
	maxQueueing   = 200 * time.Millisecond
)

// window is the send window of all hand-offs to one member.
type window struct {
	size         int           // bytes that may be unacknowledged
	inflight     int           // unacknowledged bytes
	minRTT       time.Duration // the shortest round trip: one without a queue
	lastRTT      time.Duration // the latest round trip
	hasRTT       bool
	unresponsive bool // a part was sent four times, and the member has acknowledged nothing since
}

func (m *Machine) windowTo(n member.Node) *window {
	if m.windows[n] == nil {
		m.windows[n] = &window{size: initialWindow}
	}
	return m.windows[n]
}

// pruneWindows drops the unused windows at each new view, since their measurements may be outdated.
func (m *Machine) pruneWindows() {
	maps.DeleteFunc(m.windows, func(_ member.Node, w *window) bool {
		return !slices.ContainsFunc(m.outgoing, func(t *outgoingHandOff) bool { return t.window == w })
	})
}

// ack records an acknowledged part and its round trip, and resizes the window.
func (w *window) ack(bytes int, took time.Duration) {
	if !w.hasRTT || took < w.minRTT {
		w.minRTT, w.hasRTT = took, true
	}
	switch {
	case took-w.minRTT > maxQueueing:
		w.size = max(w.size-bytes/2, partSize)
	case w.inflight >= w.size: // grow only a full window: an underused one does not test the link
		w.size = min(w.size+bytes, maxWindow)
	}
	w.inflight -= bytes
	w.lastRTT, w.unresponsive = took, false
}

// RoundTrip returns the longest round trip to a receiver of a recent hand-off; 0 if there is none.
// It is capped at the longest retry interval, since an unresponsive member seems very far away.
func (m *Machine) RoundTrip() (longest time.Duration) {
	for _, w := range m.windows { // order: the maximum
		longest = max(longest, w.minRTT)
	}
	return min(longest, 8*m.cfg.Retry)
}
