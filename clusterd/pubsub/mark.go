package pubsub

import (
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// A mark divides the publications of a topic into earlier and later ones, alike on all nodes. It is a time in
// Unix nanoseconds, and above all marks that its node has seen. Zero means no mark.
//
// The row of a subscription may hold a mark. Each broadcast carries the highest mark that its publisher has
// seen in the topic, or was given when it joined. A subscription receives only the broadcasts from its own mark
// on, so a subscriber that continues on another node gets nothing twice. A closing subscription receives only
// those below its mark.
type mark int64

// closingPrefix precedes the mark in the row of a closing subscription; see [mediator.release].
const closingPrefix = "<"

func parseMark(text string) mark {
	n, _ := strconv.ParseInt(strings.TrimPrefix(text, closingPrefix), 36, 64) // malformed text is no mark
	return mark(n)
}

func (m mark) String() string { return strconv.FormatInt(int64(m), 36) }

// broadcastPID returns the PID for broadcasts to a node that carry a mark.
func broadcastPID(address, topic string, m mark) *pa.PID {
	return mediatorPID(address, m.String(), "", topic)
}

// markClock issues the marks of a node. It is safe for concurrent use.
type markClock struct {
	mu      sync.Mutex
	highest atomic.Int64 // written under mu
}

// observe records a mark before it takes effect on this node.
func (c *markClock) observe(m mark) {
	if int64(m) > c.highest.Load() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.highest.Store(max(c.highest.Load(), int64(m)))
	}
}

// issue returns a new mark. It stores the mark in limit, unless that is nil, before a higher one is observed.
func (c *markClock) issue(limit *atomic.Int64) mark {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := max(c.highest.Load()+1, time.Now().UnixNano())
	if limit != nil {
		limit.Store(m)
	}
	c.highest.Store(m)
	return mark(m)
}
