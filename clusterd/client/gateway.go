package client

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/seedjoin/member"
)

// prefix begins the ids by which clients talk to their gateway:
//
//	$client/WHAT//TO/
const prefix = "$client/"

const pingID = prefix + "hello//"

// confirmRequest is a WHAT that, like a ping, takes the lane for services.
const confirmRequest = "confirm"

// gatewayKey is the key under which members show that they are gateways.
const gatewayKey = "client"

// A ping and its answer. Fields are only ever added.
type (
	ping struct {
		Add   []subscription `json:"add,omitempty"`
		Drop  []subscription `json:"drop,omitempty"`
		Has   int            `json:"has,omitempty"`   // how many the gateway has, if it has not lost them
		Whole bool           `json:"whole,omitempty"` // it shall forget all others
		Last  bool           `json:"last,omitempty"`  // the client sends nothing more here

		// Moved lists the places in Add that continue subscriptions at the gateway From, under the epoch FromEpoch.
		Moved     []int  `json:"moved,omitempty"`
		From      string `json:"from,omitempty"`
		FromEpoch string `json:"fromEpoch,omitempty"`

		Switching bool `json:"switching,omitempty"` // the client still needs this leaving gateway
	}
	subscription struct {
		Topic string `json:"topic"`
		Group string `json:"group,omitempty"`
		Actor string `json:"actor"` // its id at the client

		decoder string // name in Client.decoders for a JSON topic; not sent
	}
	pingReply struct {
		Self    string         `json:"self"`  // as the cluster knows it; the client may have dialled another address
		Nodes   []string       `json:"nodes"` // gateways that can be reached and stay
		Error   string         `json:"error,omitempty"`
		Refused map[int]string `json:"refused,omitempty"` // why, by the place in Add
		Lost    bool           `json:"lost,omitempty"`    // nothing was done: the client is to tell all
		Apart   bool           `json:"apart,omitempty"`   // this node is in touch with no quorum
		Beyond  []string       `json:"beyond,omitempty"`  // then: the gateways that it does not reach

		TakingOver bool `json:"takingOver,omitempty"` // some moved subscriptions still depend on the former gateway
		Missed     bool `json:"missed,omitempty"`     // one of them has ended instead

		// Both are always true, because clients of release 0.8.0 read them.
		CanTakeOver bool `json:"canTakeOver,omitempty"`
		CanFlush    bool `json:"canFlush,omitempty"`
	}
)

// stays reports whether the gateway that answers is one to turn to.
func (w *pingReply) stays() bool { return slices.Contains(w.Nodes, w.Self) }

// sessionTimeout is how long a gateway keeps the subscriptions of a client that is silent.
const sessionTimeout = 5 * pingEvery

// leavePrefix is the id by which a leaving gateway asks its clients to ping it at once.
const leavePrefix = "$gateway-leaves/"

// Gateway returns a service for clusterd.Config.Services that lets clients connect to the node. It
// accepts any client that passes the node's certificate and secret checks.
func Gateway() clusterd.Service { return service{} }

type service struct{}

// Install is called by clusterd.Start.
func (service) Install(n *clusterd.Node) error {
	if err := n.ServiceHandle().PublishMeta(gatewayKey, "1"); err != nil {
		return fmt.Errorf("client: %w", err)
	}
	g := &gateway{node: n, clients: map[string]*session{}}
	n.OnLeave(clusterd.BeforeLeave, "move clients to other gateways", g.leave)
	n.ServiceHandle().SetClientWait(func(ctx context.Context) { inbox.Poll(ctx, g.awaitsNoClient) })
	n.System().ServiceHandle().HandlePrefix(prefix, inbox.Func(g.receive))
	return nil
}

// gateway is a node's side of its clients.
type gateway struct {
	node    *clusterd.Node
	mu      sync.Mutex
	clients map[string]*session // by address
	leaving bool
}

// session is what a gateway keeps of a client.
type session struct {
	lastPingAt   time.Time
	expiry       *time.Timer             // ends it
	awaitedUntil time.Time               // a leave waits for the client until then
	closed       bool                    // the latest ping was the last one
	takingOver   []*proxy                // those that continue subscriptions at another gateway, until they have taken over
	proxies      map[subscription]*proxy // actors that pass on what is published
	resuming     bool                    // the client is sending the subscriptions that it had before
}

// receive takes a message of a client.
func (g *gateway) receive(to *pa.PID, msg any) {
	_, m, sender := pa.UnwrapEnvelope(msg)
	what, rest, _ := strings.Cut(strings.TrimPrefix(to.Id, prefix), "//")
	rest = strings.TrimSuffix(rest, "/")
	root := g.node.System().Proto().Root
	switch what {
	case "entity":
		root.Send(&pa.PID{Address: actor.EntityAddress, Id: rest}, msg)
	case "publish":
		if err := g.publish(rest, msg); err != nil {
			g.node.System().ServiceHandle().DeadLetter(to, nil, m, err)
		}
	case confirmRequest:
		if request, ok := m.([]byte); ok && sender != nil {
			go g.handleConfirm(sender, request)
		}
	case "flush":
		if sender != nil {
			go g.handleFlush(sender)
		}
	case "hello":
		if text, ok := m.([]byte); ok && sender != nil {
			root.Send(sender, actor.ProtocolBytes(g.handlePing(sender.Address, text)))
		}
	}
}

func (g *gateway) publish(topic string, msg any) error {
	mediator, ok := topics.MediatorOf(g.node)
	if !ok {
		return pubsub.ErrNotInstalled
	}
	return mediator.Relay(topic, msg)
}

// handlePing applies a client's ping and returns the encoded reply.
func (g *gateway) handlePing(client string, text []byte) []byte {
	var hello ping
	answer := pingReply{Self: g.node.System().Address(), Nodes: g.gateways(true), Apart: !g.node.MayAct(), CanFlush: true, CanTakeOver: true}
	if answer.Apart {
		answer.Beyond = g.gateways(false)
	}
	if err := json.Unmarshal(text, &hello); err != nil {
		answer.Error = err.Error()
	} else {
		answer.Refused, answer.Lost = g.subscribe(client, hello)
		answer.TakingOver, answer.Missed = g.checkTakeOvers(client)
		g.noteSwitch(client, hello, len(answer.Nodes) == 0)
	}
	b, err := json.Marshal(answer)
	if err != nil {
		panic("client: a list of texts cannot be encoded: " + err.Error())
	}
	return b
}

// gateways returns the gateways that are Up and have the given reachability.
func (g *gateway) gateways(reachable bool) (list []string) {
	g.mu.Lock()
	leaving := g.leaving
	g.mu.Unlock()
	for _, m := range g.node.View().Members {
		if leaving && m.Address == g.node.System().Address() {
			continue
		}
		gateway := slices.ContainsFunc(m.Info.Meta, func(p member.Pair) bool { return p.Key == gatewayKey })
		if gateway && m.Reachable == reachable && m.Status == member.Up {
			list = append(list, m.Address)
		}
	}
	return list
}

// subscribe renews a client's session and applies its subscription changes. It returns the refusals,
// or lost if the client assumes subscriptions that this node does not have.
func (g *gateway) subscribe(client string, hello ping) (refused map[int]string, lost bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	who := g.clients[client]
	if who == nil {
		who = &session{proxies: map[subscription]*proxy{}, expiry: time.AfterFunc(sessionTimeout, func() { g.expireSession(client) })}
		g.clients[client] = who
	}
	who.lastPingAt = time.Now()
	who.expiry.Reset(sessionTimeout)
	if !hello.Whole && hello.Has != len(who.proxies) {
		return nil, true
	}
	return g.applyChanges(client, who, hello), false
}

// expireSession ends the session of a silent client.
func (g *gateway) expireSession(client string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if who := g.clients[client]; who != nil {
		g.applyChanges(client, who, ping{Whole: true})
		delete(g.clients, client)
	}
}

func (g *gateway) applyChanges(client string, who *session, hello ping) map[int]string {
	drop := hello.Drop
	if hello.Whole {
		who.resuming = true
		wanted := map[subscription]bool{}
		for _, s := range hello.Add {
			wanted[s] = true
		}
		for s := range who.proxies { // order: each by itself
			if !wanted[s] {
				drop = append(drop, s)
			}
		}
	}
	for _, s := range drop {
		if dropped, ok := who.proxies[s]; ok {
			dropped.stop()
			who.takingOver = slices.DeleteFunc(who.takingOver, func(p *proxy) bool { return p == dropped })
			delete(who.proxies, s)
		}
	}
	refused := map[int]string{}
	for i, s := range hello.Add {
		if _, ok := who.proxies[s]; ok {
			continue
		}
		if err := g.addProxy(client, who, s, hello, slices.Contains(hello.Moved, i)); err != nil {
			refused[i] = err.Error()
		}
	}
	if len(hello.Add)+len(hello.Drop) < maxChanges { // only a full ping is continued
		who.resuming = false
	}
	return refused
}

// addProxy subscribes for an actor of a client.
func (g *gateway) addProxy(client string, who *session, s subscription, hello ping, moved bool) error {
	mediator, ok := topics.MediatorOf(g.node)
	if !ok {
		return pubsub.ErrNotInstalled
	}
	request := topics.Subscription{Topic: s.Topic, Group: s.Group, Name: outletName(client, s), Resumed: who.resuming}
	if moved {
		former := s
		former.Actor = withEpoch(s.Actor, hello.FromEpoch)
		request.FormerNode, request.FormerName = hello.From, outletName(client, former)
	}
	p, err := startProxy(g.node.System(), mediator, &pa.PID{Address: client, Id: s.Actor}, request)
	if err != nil {
		return err
	}
	who.proxies[s] = p
	if moved {
		who.takingOver = append(who.takingOver, p)
	}
	return nil
}

// checkTakeOvers reports whether some of a client's moved subscriptions are pending, and whether one has failed.
func (g *gateway) checkTakeOvers(client string) (pending, missed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	who := g.clients[client]
	if who == nil {
		return false, false
	}
	who.takingOver = slices.DeleteFunc(who.takingOver, func(p *proxy) bool {
		done, failed := p.outlet.TakeOver()
		missed = missed || failed
		return done && !failed // the reply may be lost
	})
	return len(who.takingOver) > 0, missed
}
