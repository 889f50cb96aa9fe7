package main

import (
	"io"
	"sync"

	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// subscriber is a connection with subscriptions. It has its own queue and writer goroutine, so a
// slow reader blocks nobody else.
type subscriber struct {
	conn       io.WriteCloser
	overflow   func()          // called when a full queue closes the connection
	track      func(bytes int) // called under mu with the size of the unread messages
	nameBytes  int             // size of the subscriptions; owned by the connection's goroutine
	writeMu    sync.Mutex      // held while messages or subscription replies are written
	v3         bool            // guarded by writeMu
	mu         sync.Mutex      // guards what follows
	subscribed [subscriptionKinds]map[string]bool
	queue      []message
	bytes      int           // of queue
	writing    int           // bytes of the write in progress
	ready      chan struct{} // holds a token while there are messages
	closed     bool
}

// message is a published message, queued for one subscription.
type message struct {
	kind          int
	name          string // of the subscription
	channel, text []byte
}

// subscriberBufferLimit is the queue size in bytes above which a subscriber is closed, as in Redis.
const subscriberBufferLimit = 32 << 20

// messageOverhead is the size of a queued message without its strings, in bytes.
const messageOverhead = 72

// subscriptionOverhead is about the size of a subscription without its name, in bytes.
const subscriptionOverhead = 256

func newSubscriber(conn io.WriteCloser, overflow func(), track func(bytes int)) *subscriber {
	l := &subscriber{conn: conn, overflow: overflow, track: track, ready: make(chan struct{}, 1)}
	for kind := range l.subscribed {
		l.subscribed[kind] = map[string]bool{}
	}
	go l.run()
	return l
}

func (l *subscriber) put(n message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return
	}
	l.bytes += messageOverhead + len(n.text) + len(n.channel) + len(n.name)
	if l.bytes > subscriberBufferLimit {
		l.stop()
		l.overflow()
		_ = l.conn.Close() // its own goroutine sees that and ends
		return
	}
	l.queue = append(l.queue, n)
	l.track(l.bytes + l.writing)
	l.wake()
}

func (l *subscriber) wake() {
	select {
	case l.ready <- struct{}{}:
	default:
	}
}

// stop ends the goroutine. Callers hold mu.
func (l *subscriber) stop() {
	l.closed, l.queue = true, nil
	l.track(0)
	l.wake()
}

// run writes messages until the connection ends.
func (l *subscriber) run() {
	for range l.ready {
		if !l.write() {
			return
		}
	}
}

func (l *subscriber) write() (open bool) {
	l.writeMu.Lock()
	defer l.writeMu.Unlock()
	l.mu.Lock()
	w := resp.Writer{V3: l.v3}
	for _, n := range l.queue {
		if l.subscribed[n.kind][n.name] { // the client may have unsubscribed meanwhile
			n.write(&w)
		}
	}
	l.queue, l.bytes, l.writing = nil, 0, l.bytes
	l.mu.Unlock()
	var err error
	if len(w.Buf) > 0 {
		_, err = l.conn.Write(w.Buf)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writing = 0
	switch {
	case l.closed: // after RESET the count may belong to a new subscriber
	case err != nil:
		l.stop()
	default:
		l.track(l.bytes)
	}
	return !l.closed
}

func (n message) write(w *resp.Writer) {
	if n.kind == byName {
		push(w, 3)
		w.Text("message")
	} else {
		push(w, 4)
		w.Text("pmessage")
		w.Text(n.name)
	}
	w.Bulk(n.channel)
	w.Bulk(n.text)
}

// push writes the header of a push of n elements, or of an array in RESP2.
func push(w *resp.Writer, n int) {
	if w.V3 {
		w.Raw([]byte{'>', byte('0' + n), '\r', '\n'})
		return
	}
	w.Array(n)
}
