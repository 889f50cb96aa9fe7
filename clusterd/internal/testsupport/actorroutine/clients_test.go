package actorroutine

import (
	"context"
	"net"
	"time"

	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/remote"
)

const maxClients = 2

// replaceClient connects a client to the given gateway, and closes the oldest one.
func (r *routine) replaceClient(gateway int) {
	if len(r.clients) == maxClients {
		r.audit.removeSpectator(r.clients[0].name)
		r.check(r.clients[0].client.Close())
		r.clients = r.clients[1:]
	}
	name := r.nextName(clientPrefix)
	c, err := client.Connect(r.T.Context(), client.Config{
		Name: clusterName, Nodes: []string{r.Address(gateway)},
		Transport: remote.Config{Dial: r.dialer(name), Expose: []string{name}, Codecs: r.codecs(), Logger: r.logger(name)},
	})
	r.check(err)
	p := r.newPlayer(name, c.System(), r.rnd.Uint64())
	p.client = c
	r.clients = append(r.clients, p)
	for _, topic := range []pubsub.Topic[note]{chat, events} {
		r.check(client.Subscribe(r.T.Context(), c, topic, p.spectator))
	}
	r.audit.addSpectator(name)
}

// link is a client and a node that it may use as its gateway.
type link struct{ client, address string }

// dialer returns a client's dial function. Kit.Freeze cuts only the links between nodes.
func (r *routine) dialer(name string) func(context.Context, string) (net.Conn, error) {
	_, dial := r.ClientNetwork(name + ":1")
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		r.dialed.Store(link{name, address}, true)
		r.audit.expectGateway(link{name, address})
		return stallingConn{conn, r, address}, nil
	}
}

// stallingConn receives nothing while its gateway is paused, and late while there is a readDelay.
type stallingConn struct {
	net.Conn
	routine *routine
	gateway string
}

func (c stallingConn) Read(b []byte) (int, error) {
	began := time.Now()
	n, err := c.Conn.Read(b)
	if time.Since(began) > 0 { // a backlog is read without delay, or it would grow without end
		time.Sleep(time.Duration(c.routine.readDelay.Load()))
	}
	for err == nil && c.routine.paused.Load() == c.gateway {
		time.Sleep(10 * time.Millisecond)
	}
	return n, err
}
