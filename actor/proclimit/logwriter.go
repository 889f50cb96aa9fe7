package proclimit

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	// writeTimeout is how long a caller waits for a blocked log, such as a pipe that nobody reads.
	// Later lines are buffered until the log accepts writes again.
	writeTimeout = time.Second

	maxBuffered = 1000 // lines; later ones are left out
)

// writer passes records to their handlers, and buffers them while the log is stalled.
type writer struct {
	mu       sync.Mutex
	stalled  bool // a line has taken longer than writeTimeout, or others wait behind it
	buffered []bufferedRecord
	dropped  uint64 // lines that did not fit into the buffer
}

type bufferedRecord struct {
	to   slog.Handler
	line slog.Record
}

// write returns when the line is written, or buffered.
func (o *writer) write(ctx context.Context, to slog.Handler, r slog.Record) error {
	if o.bufferIfStalled(to, r) {
		return nil
	}
	done := make(chan error, 1)
	go func() { done <- to.Handle(ctx, r) }()
	select {
	case err := <-done:
		return err
	case <-time.After(writeTimeout):
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.stalled {
		o.stalled = true
		go func() {
			<-done
			o.catchUp()
		}()
	}
	return nil
}

// bufferIfStalled reports whether the log is stalled. If so, it buffers the record or counts it as
// dropped.
func (o *writer) bufferIfStalled(to slog.Handler, r slog.Record) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case !o.stalled:
		return false
	case len(o.buffered) < maxBuffered:
		o.buffered = append(o.buffered, bufferedRecord{to, r})
	default:
		o.dropped++
	}
	return true
}

// catchUp writes what was buffered.
func (o *writer) catchUp() {
	for {
		o.mu.Lock()
		list, left := o.buffered, o.dropped
		o.buffered, o.dropped = nil, 0
		o.stalled = len(list) > 0
		o.mu.Unlock()
		if len(list) == 0 {
			return
		}
		if left > 0 {
			list[len(list)-1].line.AddAttrs(slog.Uint64("left_out", left))
		}
		for _, k := range list {
			_ = k.to.Handle(context.Background(), k.line) // the caller has returned, so an error cannot be reported
		}
	}
}
