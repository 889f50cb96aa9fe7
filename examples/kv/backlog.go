package main

import (
	"bytes"
	"io"
	"net"
	"time"
)

// backlog is a connection that keeps receiving commands while the server waits to send replies. Many
// clients read nothing until they have sent their whole pipeline, so both sides would otherwise block.
// The commands wait here instead of their replies, which may be much larger.
type backlog struct {
	net.Conn
	limit    int64           // of size; 0 = none
	overflow func()          // called when a full backlog closes the connection
	track    func(bytes int) // called with each new size
	timer    *time.Timer     // starts fill
	resume   chan struct{}   // unbuffered: takes the connection back from fill

	// fill owns these while it runs, and the connection's goroutine at other times.
	blocks net.Buffers
	size   int
}

const (
	backlogDelay   = 100 * time.Millisecond // how long the server waits before the backlog fills
	backlogTimeout = 10 * time.Second       // how long it then waits with a full backlog
	backlogBlock   = 64 << 10               // bytes
)

func newBacklog(conn net.Conn, limit int64, overflow func(), track func(bytes int)) *backlog {
	return &backlog{Conn: conn, limit: limit, overflow: overflow, track: track, resume: make(chan struct{})}
}

// Read returns the waiting commands first.
func (b *backlog) Read(p []byte) (int, error) {
	if b.size == 0 {
		return b.Conn.Read(p)
	}
	n, _ := b.blocks.Read(p) // its EOF is not the connection's
	b.size -= n
	b.track(b.size)
	return n, nil
}

// fillDuring calls wait, which may block until the client reads. It must not run concurrently with
// itself or Read. A nil backlog only calls wait.
func (b *backlog) fillDuring(wait func()) {
	switch {
	case b == nil:
		wait()
		return
	case b.timer == nil:
		b.timer = time.AfterFunc(backlogDelay, b.fill)
	default:
		b.timer.Reset(backlogDelay)
	}
	wait()
	if b.timer.Stop() {
		return
	}
	_ = b.SetReadDeadline(time.Now()) // interrupts fill; it fails only if the connection is closed
	b.resume <- struct{}{}
	_ = b.SetReadDeadline(time.Time{})
}

// fill receives commands until fillDuring interrupts it. At the limit it pauses, so that a client
// that reads slowly is only slowed down.
func (b *backlog) fill() {
	block := make([]byte, backlogBlock)
	for b.limit == 0 || int64(b.size) <= b.limit {
		n, err := io.ReadFull(b.Conn, block)
		if n > 0 {
			b.blocks = append(b.blocks, bytes.Clone(block[:n]))
			b.size += n
			b.track(b.size)
		}
		if err != nil { // if the connection has ended, Read fails too
			<-b.resume
			return
		}
	}
	select {
	case <-b.resume:
	case <-time.After(backlogTimeout):
		b.overflow()
		_ = b.Close() // ends the wait
		<-b.resume
	}
}
