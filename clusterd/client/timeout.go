package client

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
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

// watchDials makes the connections of a transport tell the client when bytes arrive.
func (c *Client) watchDials(t *remote.Config) {
	dial, dialRemembered := t.Dial, t.DialRemembered
	if dial == nil && dialRemembered == nil {
		dialRemembered = func(ctx context.Context, _, ip string) (net.Conn, error) { return dialTCP(ctx, ip) }
	}
	if dial == nil {
		dial = dialTCP
	}
	t.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		return c.watchConn(conn, address, err)
	}
	if dialRemembered != nil {
		t.DialRemembered = func(ctx context.Context, address, ip string) (net.Conn, error) {
			conn, err := dialRemembered(ctx, address, ip)
			return c.watchConn(conn, address, err)
		}
	}
}

func dialTCP(ctx context.Context, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// watchConn wraps the result of a dial to the member at address.
func (c *Client) watchConn(conn net.Conn, address string, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	// Only the first counts: a proxy may accept and close one after the other.
	if w := c.inflight.Load(); w != nil && w.address == address && !w.connected.Swap(true) {
		w.silence.Reset(silenceTimeout)
	}
	return &watchedConn{remote.RawSocket(conn), c, address}, nil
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
