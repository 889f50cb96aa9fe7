package main

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/cql/internal/native"
)

// client is a connection.
type client struct {
	srv      *server
	conn     net.Conn
	in       native.Reader
	buffered *bufio.Reader
	inFlight chan struct{} // holds a token for each request that is being answered
	work     sync.WaitGroup

	out        sync.Mutex // held while a response is written
	mu         sync.Mutex // guards what follows
	inUse      string     // the keyspace that USE has chosen
	closing    bool       // nothing more is read
	eventTypes []string   // types of events
	events     chan native.EventBody

	// Owned by the goroutine that reads.
	started, authenticated bool
}

// The limits of one connection.
const (
	maxInFlight       = 128              // concurrent requests; reading pauses at this limit
	maxQueuedEvents   = 256              // events that a client has not read yet
	maxHandshakeFrame = 64 << 10         // bytes of a request before the handshake is complete
	ioTimeout         = 30 * time.Second // for the handshake, the rest of a frame, and each write
	requestTimeout    = 10 * time.Second // for executing a request
)

func newClient(s *server, conn net.Conn) *client {
	c := &client{srv: s, conn: conn, buffered: bufio.NewReader(conn), inFlight: make(chan struct{}, maxInFlight)}
	c.in = native.Reader{In: c.buffered, Max: maxHandshakeFrame, Budget: &s.memory}
	c.authenticated = s.users == nil
	return c
}

// shutdown stops reading, so the connection closes once pending requests are answered.
func (c *client) shutdown() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closing = true
	_ = c.conn.SetReadDeadline(time.Unix(1, 0)) // an error: it has ended
}

// serve reads requests until the connection ends. Canceling ctx cancels pending requests.
func (c *client) serve(ctx context.Context) {
	defer c.conn.Close()
	err := c.read(ctx)
	c.work.Wait()
	c.mu.Lock()
	if c.events != nil {
		close(c.events)
	}
	c.events, c.eventTypes = nil, nil
	c.mu.Unlock()
	if err != nil && !errors.Is(err, io.EOF) {
		c.srv.log.Debug("client connection closed", "from", c.conn.RemoteAddr(), "error", err)
	}
}

func (c *client) read(ctx context.Context) error {
	first := time.Now().Add(ioTimeout)
	for {
		if !c.started || !c.authenticated {
			c.setReadDeadline(first)
		} else {
			c.setReadDeadline(time.Time{})
		}
		if _, err := c.buffered.Peek(1); err != nil { // a client may be silent between requests
			return err
		}
		c.setReadDeadline(time.Now().Add(ioTimeout))
		frame, err := c.in.Read()
		var fault *native.Error
		switch {
		case errors.As(err, &fault):
			if err := c.respond(frame.Stream, fault); err != nil || fault.Fatal {
				c.drain()
				return err
			}
			continue
		case err != nil:
			return err
		}
		if err := c.dispatch(ctx, frame); err != nil {
			return err
		}
	}
}

// setReadDeadline sets the read deadline, unless the connection is shutting down.
func (c *client) setReadDeadline(end time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closing {
		_ = c.conn.SetReadDeadline(end) // an error: the next read has it too
	}
}

// drain discards input for a moment. The OS resets a connection that is closed with unread bytes,
// and the client could lose the last response.
func (c *client) drain() {
	c.setReadDeadline(time.Now().Add(time.Second))
	if half, ok := c.conn.(interface{ CloseWrite() error }); ok && half.CloseWrite() == nil {
		_, _ = io.CopyN(io.Discard, c.buffered, 1<<20)
	}
}

// dispatch answers handshake requests inline, and each later request in its own goroutine.
func (c *client) dispatch(ctx context.Context, f native.Frame) error {
	held := &request{client: c, reserved: len(f.Body)}
	request, err := native.Parse(f, held.reserve)
	if !c.started || !c.authenticated {
		defer held.release()
		return c.handshake(f.Stream, request, err)
	}
	c.inFlight <- struct{}{}
	c.work.Go(func() {
		defer func() {
			held.release()
			<-c.inFlight
		}()
		var response native.Response
		var warnings []string
		if err == nil {
			response, warnings, err = c.handle(ctx, request)
		}
		if err != nil {
			response = c.errorResponse(err)
		}
		if err := c.respond(f.Stream, response, warnings...); err != nil {
			_ = c.conn.Close() // the goroutine that reads sees it
		}
	})
	return nil
}

// errorResponse converts an error to a response.
func (c *client) errorResponse(err error) *native.Error {
	if fault, ok := errors.AsType[*native.Error](err); ok {
		return fault
	}
	c.srv.log.Error("client request failed", "from", c.conn.RemoteAddr(), "error", err)
	return &native.Error{Code: native.CodeServer, Text: err.Error()}
}

// respond writes a response. Its bytes count against the memory budget.
func (c *client) respond(stream int16, r native.Response, warnings ...string) error {
	b := native.Append(nil, stream, r, warnings...)
	if !c.srv.memory.Take(len(b)) {
		b = native.Append(nil, stream, &native.Error{Code: native.CodeOverloaded, Text: "pending responses exceed this node's memory limit"})
	} else {
		defer c.srv.memory.Give(len(b))
	}
	c.out.Lock()
	defer c.out.Unlock()
	_ = c.conn.SetWriteDeadline(time.Now().Add(ioTimeout)) // an error: Write has it too
	_, err := c.conn.Write(b)
	return err
}

// handshake answers the requests of a client that has not completed STARTUP and authentication.
func (c *client) handshake(stream int16, request any, err error) error {
	var response native.Response
	switch r := request.(type) {
	case native.Options:
		response = supported
	case native.Startup:
		if r["COMPRESSION"] != "" {
			response = &native.Error{Code: native.CodeProtocol, Text: "compression is not supported by this server"}
			break
		}
		c.started = true
		response = (native.Ready{})
		if !c.authenticated {
			response = native.Authenticate("org.apache.cassandra.auth.PasswordAuthenticator")
		}
	case native.AuthResponse:
		if !c.started {
			response = &native.Error{Code: native.CodeProtocol, Text: "Unexpected message AUTH_RESPONSE, expecting STARTUP or OPTIONS"}
			break
		}
		c.authenticated = c.srv.users.authenticate(r)
		if c.authenticated {
			response = native.AuthSuccess{}
			break
		}
		c.srv.log.Warn("client authentication failed", "from", c.conn.RemoteAddr())
		time.Sleep(authFailureDelay) // slows down guessing; the connection serves nothing else yet
		response = &native.Error{Code: native.CodeBadCredentials, Text: "Provided username and/or password are incorrect"}
	default:
		response = (&native.Error{Code: native.CodeProtocol, Text: "Unexpected message, expecting STARTUP, OPTIONS or AUTH_RESPONSE"})
		if err != nil {
			response = c.errorResponse(err)
		}
	}
	if c.started && c.authenticated {
		c.in.Max = int(c.srv.limits.frame)
	}
	return c.respond(stream, response)
}

var supported = native.Supported{"CQL_VERSION": {cqlVersion}, "COMPRESSION": {}, "PROTOCOL_VERSIONS": {"4/v4"}}

// handle executes a request after the handshake. A panic fails only that request.
func (c *client) handle(ctx context.Context, request any) (response native.Response, warnings []string, err error) {
	defer func() {
		if p := recover(); p != nil {
			c.srv.log.Error("panic while handling a client request", "panic", p, "stack", string(debug.Stack()))
			response, err = nil, &native.Error{Code: native.CodeServer, Text: "internal server error"}
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	switch q := request.(type) {
	case native.Options:
		return supported, nil, nil
	case native.Register:
		return native.Ready{}, nil, c.register(q)
	case native.Prepare:
		p, err := c.srv.statements.prepare(c.srv, string(q), c.keyspace())
		if err != nil {
			return nil, nil, err
		}
		return native.Prepared{ID: []byte(p.id), Values: p.markers, Key: p.key, Columns: p.columns}, nil, nil
	case native.Query:
		p, err := compile(c.srv, q.Text, c.keyspace())
		if err != nil {
			return nil, nil, err
		}
		return c.run(ctx, p, q.Params)
	case native.Execute:
		p, err := c.srv.statements.find(c.srv, q.ID)
		if err != nil {
			return nil, nil, err
		}
		return c.run(ctx, p.compiled, q.Params)
	case native.Batch:
		warnings, err := c.batch(ctx, q)
		return native.Void{}, warnings, err
	}
	return nil, nil, &native.Error{Code: native.CodeProtocol, Text: "Unexpected message"}
}

func (c *client) run(ctx context.Context, p *compiled, with native.Params) (native.Response, []string, error) {
	if err := bindValues(&with, p.markers); err != nil {
		return nil, nil, err
	}
	now := time.Now()
	r := &request{Params: with, client: c, now: now, written: c.srv.timestamp(now)}
	defer r.release()
	if err := r.reserve(p.size); err != nil {
		return nil, nil, err
	}
	response, err := p.run(ctx, c.srv, r)
	return response, r.warnings, err
}

// batch executes a BATCH message, in which each statement has its own values.
func (c *client) batch(ctx context.Context, q native.Batch) (warnings []string, err error) {
	var changes []*change
	var requests []*request
	now := time.Now()
	written := c.srv.timestamp(now)
	whole := &request{Params: q.Params, client: c}
	defer whole.release()
	for _, b := range q.Statements {
		var p *compiled
		var err error
		if b.ID == nil {
			p, err = compile(c.srv, b.Text, c.keyspace())
		} else if found, missing := c.srv.statements.find(c.srv, b.ID); missing != nil {
			err = missing
		} else {
			p = found.compiled
		}
		if err == nil {
			err = whole.reserve(p.size)
		}
		if err != nil {
			return nil, err
		}
		ch, ok := p.plan.(*change)
		if !ok {
			return nil, native.Invalidf("Invalid statement in batch: only UPDATE, INSERT and DELETE statements are allowed.")
		}
		with := q.Params
		with.Values = b.Values
		if err := bindValues(&with, p.markers); err != nil {
			return nil, err
		}
		changes, requests = append(changes, ch), append(requests, &request{Params: with, client: c, now: now, written: written})
	}
	err = c.srv.apply(ctx, whole, changes, requests, q.Kind == 1)
	return whole.warnings, err
}

func (c *client) keyspace() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.inUse
}

func (c *client) use(keyspace string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.inUse = strings.Clone(keyspace) // a substring would keep the whole statement
}

// register subscribes the client to events of the given types.
func (c *client) register(types []string) error {
	for _, t := range types {
		if !slices.Contains([]string{"TOPOLOGY_CHANGE", "STATUS_CHANGE", "SCHEMA_CHANGE"}, t) {
			return &native.Error{Code: native.CodeProtocol, Text: "unknown event type"}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.eventTypes = types
	if c.events != nil {
		return nil
	}
	events := make(chan native.EventBody, maxQueuedEvents)
	c.events = events
	c.srv.running.Go(func() {
		for e := range events {
			if err := c.respond(native.EventStream, native.Event{Change: e}); err != nil {
				_ = c.conn.Close() // the goroutine that reads sees it
			}
		}
	})
	return nil
}

// notify queues an event. A client that does not read is disconnected: it would never learn
// what it has missed.
func (c *client) notify(e native.EventBody) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Contains(c.eventTypes, e.EventType()) {
		return
	}
	select {
	case c.events <- e:
	default:
		_ = c.conn.Close() // the goroutine that reads sees it
	}
}
