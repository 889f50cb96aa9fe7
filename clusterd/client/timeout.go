package client

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/rawsocket"
)

// A greeting and its answer queue behind all other messages, for seconds on a slow link. To
// leave the gateway then would lose what is published and change the order of what is sent.
// So a gateway is silent only when no byte comes from it.

// longestWait bounds the wait for an answer of a gateway that is not silent.
const longestWait = time.Minute

var errSilent = errors.New("silent for " + silenceTimeout.String())

// awaited is a member whose answer a client waits for.
type awaited struct {
	address   string
	silence   *time.Timer // ends the wait
	connected atomic.Bool // a dial has succeeded meanwhile
}

type dialer = func(ctx context.Context, address string) (net.Conn, error)

// listening returns a dialer whose connections tell the client when bytes arrive.
func (c *Client) listening(dial dialer) dialer {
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
		if w := c.awaited.Load(); w != nil && w.address == address && !w.connected.Swap(true) {
			w.silence.Reset(silenceTimeout)
		}
		return &connection{rawsocket.New(conn), c, address}, nil
	}
}

// connection is one to a member.
type connection struct {
	net.Conn
	client  *Client
	address string
}

// Read restarts the silence timeout.
func (c *connection) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if w := c.client.awaited.Load(); n > 0 && w != nil && w.address == c.address {
		w.silence.Reset(silenceTimeout)
	}
	return n, err
}

// noChange is a greeting that a gateway takes as a sign of life and nothing else.
var noChange = []byte(`{"has":-1}`)

// exchange sends a greeting and returns the answer. Meanwhile it goes on greeting, or the gateway
// would end the subscriptions: with the same greeting if that may be repeated.
func (c *Client) exchange(ctx context.Context, at string, question []byte, repeatable bool) ([]byte, error) {
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	w := &awaited{address: at, silence: time.AfterFunc(silenceTimeout, func() { end(errSilent) })}
	defer w.silence.Stop()
	c.awaited.Store(w)
	defer c.awaited.Store(nil)

	var answer atomic.Pointer[[]byte]
	to := actor.RefOf[any](c.sys, &pa.PID{Address: at, Id: prefix + "hello//"})
	for text, counts := question, true; ctx.Err() == nil; {
		request, decides := to.With(text).Within(longestWait), counts
		asking.Go(func() {
			got, err := actor.Ask[[]byte](ctx, request)
			if decides && err == nil {
				answer.Store(&got)
			}
			if decides {
				end(err)
			}
		})
		pause, cancel := context.WithTimeout(ctx, greetEvery)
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
