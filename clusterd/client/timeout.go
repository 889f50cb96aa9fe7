package client

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/rawsocket"
)

// A ping and its answer share the link with all other messages, and may take seconds. To
// leave the gateway then would lose what is published and change the order of what is sent.
// So a gateway is silent only when no byte comes from it.

// maxReplyWait bounds the wait for an answer of a gateway that is not silent.
const maxReplyWait = time.Minute

var errSilent = errors.New("silent for " + silenceTimeout.String())

// inflight is a ping that awaits its reply.
type inflight struct {
	address   string
	silence   *time.Timer // ends the wait
	connected atomic.Bool // a dial has succeeded meanwhile
}

type dialer = func(ctx context.Context, address string) (net.Conn, error)

// watchedDialer returns a dialer whose connections tell the client when bytes arrive.
func (c *Client) watchedDialer(dial dialer) dialer {
	if dial == nil {
		dial = func(ctx context.Context, address string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", address)
		}
	}
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		// Only the first counts: a proxy may accept and close one after the other.
		if w := c.inflight.Load(); w != nil && w.address == address && !w.connected.Swap(true) {
			w.silence.Reset(silenceTimeout)
		}
		return &watchedConn{rawsocket.New(conn), c, address}, nil
	}
}

// watchedConn is a connection to a member whose reads restart the silence timeout.
type watchedConn struct {
	net.Conn
	client  *Client
	address string
}

// Read restarts the silence timeout.
func (c *watchedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if w := c.client.inflight.Load(); n > 0 && w != nil && w.address == c.address {
		w.silence.Reset(silenceTimeout)
	}
	return n, err
}

// noChange is a ping that a gateway takes as a sign of life and nothing else.
var noChange = []byte(`{"has":-1}`)

// exchange sends a ping and returns the reply. It keeps pinging meanwhile, or the session would
// expire. It repeats the same ping if that is repeatable, and sends noChange otherwise.
// Unanswered asks outlive the call, up to maxReplyWait, so that late answers are no dead letters.
func (c *Client) exchange(ctx context.Context, at string, question []byte, repeatable bool) ([]byte, error) {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	w := &inflight{address: at, silence: time.AfterFunc(silenceTimeout, func() { end(errSilent) })}
	defer w.silence.Stop()
	c.inflight.Store(w)
	defer c.inflight.Store(nil)

	var answer atomic.Pointer[[]byte]
	for text, counts := question, true; ctx.Err() == nil; {
		reply := c.startPing(at, text)
		if counts {
			c.asking.Go(func() {
				got, err := reply.Result()
				if err == nil {
					answer.Store(&got)
				}
				end(err)
			})
		}
		pause, cancel := context.WithTimeout(ctx, pingEvery)
		<-pause.Done()
		cancel()
		if !repeatable {
			text, counts = noChange, false
		}
	}
	if got := answer.Load(); got != nil {
		return *got, nil
	}
	return nil, context.Cause(ctx)
}

// startPing sends a ping without waiting for its reply.
func (c *Client) startPing(at string, text actor.ProtocolBytes) *actor.Future[[]byte] {
	to := actor.RefOf[any](c.sys, &pa.PID{Address: at, Id: pingID})
	return actor.AskFuture[[]byte](context.Background(), to.With(text).Within(maxReplyWait))
}
