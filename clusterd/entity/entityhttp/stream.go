package entityhttp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"
)

const (
	streamType = "text/event-stream"

	// openDelay is how long a stream withholds its status, in case the entity's first answer is an error.
	openDelay = 2 * time.Second
	// heartbeatInterval is short, so that a page can tell a silent server from an idle entity within seconds.
	heartbeatInterval = 3 * time.Second
	// A client has stalled if it does not accept stallBytes within stallTimeout.
	stallTimeout, stallBytes = 10 * time.Second, 16 << 10
)

// stream writes server-sent events to one client. It is safe for concurrent use.
//
// Some client libraries report a message at every blank line, and adopt an ID as soon as they have read it.
// So only messages with data end with a blank line, and the ID is their last field.
type stream struct {
	headersOnly bool
	lifetime    context.Context
	cancel      context.CancelFunc // ends the lifetime, which stops the producer of the events

	// lock is held during writes. Unlike a mutex, a channel lets virtual time pass meanwhile.
	lock          chan struct{}
	w             http.ResponseWriter
	control       *http.ResponseController
	heartbeat     *time.Timer
	deferred      string // see sendLater
	opened, ended bool
}

func newStream(w http.ResponseWriter, r *http.Request, cancel context.CancelFunc) *stream {
	return &stream{headersOnly: r.Method == http.MethodHead, lifetime: r.Context(), cancel: cancel, lock: make(chan struct{}, 1), w: w, control: http.NewResponseController(w)}
}

func (s *stream) acquire() (release func()) {
	s.lock <- struct{}{}
	return func() { <-s.lock }
}

// keepAlive starts the heartbeats, the first of which opens the stream if nothing else has.
func (s *stream) keepAlive() {
	defer s.acquire()()
	s.heartbeat = time.AfterFunc(openDelay, func() {
		defer s.acquire()()
		s.write([]byte(cmp.Or(s.takeDeferred(), ":\n")))
	})
}

// open sends the status and the headers, unless they have been sent.
func (s *stream) open() {
	defer s.acquire()()
	s.write(nil)
}

// send opens the stream and writes to it. If that fails, it cancels the producer.
func (s *stream) send(format string, args ...any) {
	defer s.acquire()()
	s.deferred = ""
	s.write(fmt.Appendf(nil, format, args...))
}

// sendLater sends a message in place of the next heartbeat, or at the end of the stream. Any later message
// supersedes it.
func (s *stream) sendLater(format string, args ...any) {
	defer s.acquire()()
	s.deferred = fmt.Sprintf(format, args...)
}

func (s *stream) takeDeferred() (message string) {
	message, s.deferred = s.deferred, ""
	return message
}

// fail ends the stream with a problem. An EventSource gives up after any status other than 200, so a
// temporary problem is always sent as an event. If fail returns false, the stream has written nothing, and
// leaves the response to the caller.
func (s *stream) fail(p *problem) (sent bool) {
	defer s.acquire()()
	if s.opened || p.isTemporary() {
		s.write(fmt.Appendf(nil, "%sevent: problem\nretry: 5000\ndata: %s\n\n", s.takeDeferred(), p.encode()))
		return true
	}
	s.ended = true
	return false
}

// close ends the use of the ResponseWriter. A stream that has not failed is opened first, so that its
// client reconnects.
func (s *stream) close() {
	defer s.acquire()()
	s.write([]byte(s.takeDeferred()))
	if !s.ended {
		s.setDeadline(time.Now().Add(stallTimeout)) // for the end of the response
	}
	s.ended = true
	if s.heartbeat != nil {
		s.heartbeat.Stop()
	}
}

func (s *stream) write(text []byte) {
	if s.ended || s.opened && len(text) == 0 {
		return
	}
	if !s.opened {
		s.w.Header().Set("Content-Type", streamType)
		s.w.Header().Set("X-Accel-Buffering", "no") // for nginx
		s.opened, text = true, append([]byte("retry: 1000\n"), text...)
	}
	s.ended = s.flush(text) != nil || s.headersOnly
	if s.ended {
		s.cancel()
	} else if s.heartbeat != nil {
		s.heartbeat.Reset(heartbeatInterval)
	}
}

func (s *stream) flush(text []byte) error {
	left := len(text)
	for part := range slices.Chunk(text, stallBytes) {
		s.setDeadline(time.Now().Add(stallTimeout))
		if _, err := s.w.Write(part); err != nil {
			return err
		}
		left -= len(part)
		// The client discards an incomplete message, but may keep its ID if only the blank line is missing.
		if err := s.lifetime.Err(); err != nil && left != 1 {
			return err
		}
	}
	if err := s.control.Flush(); err != nil {
		return err
	}
	s.setDeadline(time.Time{}) // in HTTP/2, a deadline also ends an idle stream
	return nil
}

// setDeadline does nothing for a writer without deadlines, such as a test's recorder.
func (s *stream) setDeadline(t time.Time) { _ = s.control.SetWriteDeadline(t) }

// lacksDeadlines reports whether w hides the deadlines of a server's connection. The server's WriteTimeout would
// then break a stream, and a client that has stopped reading would hold it forever.
func lacksDeadlines(w http.ResponseWriter, r *http.Request) bool {
	return r.Context().Value(http.ServerContextKey) != nil && errors.Is(http.NewResponseController(w).SetWriteDeadline(time.Time{}), http.ErrNotSupported)
}

// canFlush reports whether a ResponseController can flush w. Trying it would send the status.
func canFlush(w http.ResponseWriter) bool {
	switch w := w.(type) {
	case http.Flusher, interface{ FlushError() error }:
		return true
	case interface{ Unwrap() http.ResponseWriter }:
		return canFlush(w.Unwrap())
	}
	return false
}
