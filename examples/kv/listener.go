package main

import (
	"io"
	"sync"

	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// listener is a connection with subscriptions. Messages wait in a queue of its own and
// leave from a goroutine of its own, so that one that does not read holds up nobody.
type listener struct {
	conn     io.WriteCloser
	overflow func()     // tells that it was closed for want of room
	out      sync.Mutex // held while the reply to a subscription, or messages, are written
	v3       bool       // guarded by out
	mu       sync.Mutex // guards what follows
	wants    [sorts]map[string]bool
	queue    []notice
	bytes    int
	ready    chan struct{} // holds a token while there are messages
	closed   bool
}

// notice is a message for one subscription.
type notice struct {
	sort          int
	name          string // of the subscription
	channel, text []byte
}

// listenerBytes is what may wait for a client that does not read: Redis closes it there too.
const listenerBytes = 32 << 20

// noticeBytes is what a notice takes beside its texts.
const noticeBytes = 72

func newListener(conn io.WriteCloser, overflow func()) *listener {
	l := &listener{conn: conn, overflow: overflow, ready: make(chan struct{}, 1)}
	for sort := range l.wants {
		l.wants[sort] = map[string]bool{}
	}
	go l.run()
	return l
}

func (l *listener) put(n notice) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return
	}
	if l.bytes += noticeBytes + len(n.text) + len(n.channel) + len(n.name); l.bytes > listenerBytes {
		l.stop()
		l.overflow()
		_ = l.conn.Close() // its own goroutine sees that and ends
		return
	}
	l.queue = append(l.queue, n)
	l.poke()
}

func (l *listener) poke() {
	select {
	case l.ready <- struct{}{}:
	default:
	}
}

// stop ends the goroutine. Callers hold mu.
func (l *listener) stop() {
	l.closed, l.queue = true, nil
	l.poke()
}

// run writes messages until the connection ends.
func (l *listener) run() {
	for range l.ready {
		if !l.write() {
			return
		}
	}
}

func (l *listener) write() (open bool) {
	l.out.Lock()
	defer l.out.Unlock()
	l.mu.Lock()
	w := resp.Writer{V3: l.v3}
	for _, n := range l.queue {
		if l.wants[n.sort][n.name] { // else it was given up meanwhile
			n.write(&w)
		}
	}
	l.queue, l.bytes, open = nil, 0, !l.closed
	l.mu.Unlock()
	if len(w.Buf) > 0 {
		if _, err := l.conn.Write(w.Buf); err != nil {
			return false
		}
	}
	return open
}

func (n notice) write(w *resp.Writer) {
	if n.sort == byName {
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

// push announces what nobody has asked for.
func push(w *resp.Writer, n int) {
	if w.V3 {
		w.Raw([]byte{'>', byte('0' + n), '\r', '\n'})
		return
	}
	w.Array(n)
}
