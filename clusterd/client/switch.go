package client

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// This file has both sides of the switch away from a leaving gateway; see protocol.md.

// switchGrace is how long a leaving gateway waits for the next sign that a client is switching.
const switchGrace = 2 * pingEvery

// formerGateway is a leaving gateway from which the current one is taking over the subscriptions.
type formerGateway struct {
	address string // as the cluster knows it
	epoch   string // in its delivery ids
	dialed  string // the address that the client uses
	release func() // lets it leave
}

// Pings that change no subscription; see noChange.
var (
	switchingPing = actor.ProtocolBytes(`{"has":-1,"switching":true}`)
	lastPing      = actor.ProtocolBytes(`{"has":-1,"last":true}`)
)

// avoidLeavingGateway switches away from a leaving gateway. It skips gateways known to be leaving,
// since those that leave together list each other. One that reappears in the list has restarted.
func (c *Client) avoidLeavingGateway(ctx context.Context, answer pingReply) {
	c.leavingGateways = slices.DeleteFunc(c.leavingGateways, func(a string) bool { return !slices.Contains(answer.Nodes, a) })
	others := slices.DeleteFunc(slices.Clone(answer.Nodes), func(a string) bool { return slices.Contains(c.leavingGateways, a) })
	if len(others) == 0 {
		return
	}
	c.leavingGateways = append(c.leavingGateways, answer.Self)
	before := c.gateway.Load().Address
	keep, letGo := context.WithTimeout(ctx, maxReplyWait)
	c.parting.Go(func() { c.keepFromLeaving(keep, before) })
	if answer.Apart { // it may be joining, and then holds publications for longer than its barrier waits
		c.stamp.Failovers++
	}
	subscriptions, release := context.WithCancel(keep)
	if c.reroute(ctx, others) && !answer.Apart && c.subs.maybeRegistered() {
		c.former.Store(&formerGateway{answer.Self, strconv.FormatUint(c.gatewayEpoch.Load(), 36), before, release})
		c.gatewayEpoch.Store(rand.Uint64())
		c.subs.reset(true)
		c.subs.wake()
	} else {
		c.moveSubscriptions(ctx, before, ping{Whole: true})
		release()
	}
	replied := c.trackAsks(before)
	c.parting.Go(func() {
		defer letGo()
		<-subscriptions.Done()
		inbox.Poll(keep, replied)
	})
}

// releaseFormerGateway ends the session at the former gateway, if there is one.
func (c *Client) releaseFormerGateway(ctx context.Context) {
	if former := c.former.Swap(nil); former != nil {
		c.closeSession(ctx, former.dialed, ping{Whole: true})
		former.release()
	}
}

// keepFromLeaving asks a leaving gateway to stay until ctx ends.
func (c *Client) keepFromLeaving(ctx context.Context, at string) {
	for ctx.Err() == nil {
		c.startPing(at, switchingPing)
		select {
		case <-time.After(pingEvery):
		case <-ctx.Done():
		}
	}
	c.startPing(at, lastPing)
}

// reroute sends messages through one of the other gateways, once all earlier ones have arrived. It reports
// whether that gateway can take over the subscriptions.
func (c *Client) reroute(ctx context.Context, others []string) (takesOver bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxReplyWait) // Close must not reorder them
	defer cancel()
	var next string
	var choice sync.WaitGroup
	choice.Go(func() { next, takesOver = c.chooseGateway(ctx, others) })
	c.hold.begin(ctx)
	defer c.hold.release(c.sendNow)
	err := barrier.Wait(ctx, c.sys)
	if err = errors.Join(err, barrier.Ask(ctx, c.sys, viaGateway(c.gateway.Load().PID, "flush", ""), nil)); err != nil {
		c.stamp.Failovers++
	}
	choice.Wait()
	c.setGateway(&pa.PID{Address: next})
	return takesOver && err == nil
}

// chooseGateway returns a random gateway that replies and is not leaving too, or else any.
func (c *Client) chooseGateway(ctx context.Context, others []string) (address string, takesOver bool) {
	for _, i := range rand.Perm(len(others)) {
		answer, err := c.roundTrip(ctx, others[i], ping{})
		if err == nil && answer.stays() {
			return others[i], true
		}
	}
	return others[rand.IntN(len(others))], false
}

// trackAsks returns a function that reports whether the asks relayed by a gateway so far have ended.
func (c *Client) trackAsks(gateway string) (ended func() bool) {
	return c.sys.ServiceHandle().TrackAsks(func(target *pa.PID) bool {
		return target.Address == gateway && target.Id != pingID
	})
}

// leave tells the clients to switch. The hand-off need not wait for them, because this node relays messages
// until it is removed.
func (g *gateway) leave(context.Context) error {
	g.mu.Lock()
	g.leaving = true
	for client, who := range g.clients { // order: all at once
		if time.Since(who.lastPingAt) < switchGrace && !who.closed {
			who.awaitedUntil = time.Now().Add(switchGrace)
			g.node.System().Proto().Root.Send(&pa.PID{Address: client, Id: leavePrefix}, actor.ProtocolBytes{})
		}
	}
	g.mu.Unlock()
	return nil
}

// awaitsNoClient reports whether all clients have switched and have their replies.
func (g *gateway) awaitsNoClient() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	for _, who := range g.clients { // order: any match will do
		if now.Before(who.awaitedUntil) {
			return false
		}
	}
	return true
}

// noteSwitch records how far a client is with its switch. onlyGateway means that it has none to switch to.
func (g *gateway) noteSwitch(client string, hello ping, onlyGateway bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	who := g.clients[client]
	if who == nil {
		return
	}
	who.closed = hello.Last
	if hello.Switching {
		who.awaitedUntil = time.Now().Add(switchGrace)
	} else if hello.Last || onlyGateway {
		who.awaitedUntil = time.Time{}
	}
}

// handleFlush replies once the messages that this node has relayed have arrived, or the barrier gives up.
func (g *gateway) handleFlush(sender *pa.PID) {
	barrier.Wait(context.Background(), g.node.System())
	g.node.System().Proto().Root.Send(sender, actor.ProtocolBytes{})
}
