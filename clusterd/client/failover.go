package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/inbox"
	"github.com/pando-go/pando/remote"
)

const (
	pingEvery      = time.Second // the gateway keeps subscriptions for some of these
	silenceTimeout = time.Second // with a gateway from which nothing comes
	retryEvery     = 100 * time.Millisecond
)

// keepAlive pings the gateway periodically, and at once when subscriptions change.
func (c *Client) keepAlive(ctx context.Context) {
	defer close(c.ended)
	var timer inbox.Timer
	pingAt := time.Now().Add(pingEvery)
	for {
		select {
		case <-ctx.Done():
			if c.subs.maybeRegistered() {
				c.closeSession(context.Background(), c.gateway.Load().Address)
			}
			return
		case <-timer.After(time.Until(pingAt)):
			pingAt = time.Now().Add(pingEvery)
			c.subs.retry()
			c.findQuorum(ctx)
		case <-c.subs.wakeup:
		}
		if err := c.sendPing(ctx); err != nil && ctx.Err() == nil {
			c.failOver(err)
		}
	}
}

// closeSession tells a gateway that nothing more comes from this client, and has it forget the subscriptions.
func (c *Client) closeSession(ctx context.Context, at string) {
	ctx, cancel := context.WithTimeout(ctx, silenceTimeout)
	defer cancel()
	_, _ = c.roundTrip(ctx, at, ping{Whole: true, Last: true}) // or it does so by itself, later
}

// findQuorum looks for a member that is in touch with a quorum, while the gateway is not. Until one
// answers the gateway stays: it still serves the topics of its own side.
func (c *Client) findQuorum(ctx context.Context) {
	at := c.gateway.Load().Address
	others := slices.DeleteFunc(slices.Clone(c.candidates), func(a string) bool { return a == at })
	if len(others) == 0 {
		return
	}
	c.probed++
	next := others[c.probed%len(others)]
	if answer, err := c.roundTrip(ctx, next, ping{}); err == nil && !answer.Apart && answer.stays() {
		c.log.Info("gateway reaches no quorum; switching to another", "gateway", at, "next", next)
		c.switchGateway(ctx, next)
	}
}

// switchGateway moves to another gateway and closes the session at the current one.
func (c *Client) switchGateway(ctx context.Context, next string) {
	before := c.gateway.Load().Address
	c.gateway.Store(&pa.PID{Address: next}) // first, so that the last ping follows all messages
	c.closeSession(ctx, before)
	c.useGateway(next)
	c.candidates = nil
	c.subs.reset()
	c.subs.wake() // the next one may be leaving too, and waits only for clients that it knows
}

// failOver takes another member for gateway.
func (c *Client) failOver(why error) {
	c.seeds.refresh()
	before := c.gateway.Load().Address
	others := slices.DeleteFunc(slices.Concat(c.fallbacks, c.candidates, c.seeds.get()), func(a string) bool { return a == before })
	if len(others) == 0 {
		return
	}
	next := others[rand.IntN(len(others))]
	c.useGateway(next)
	c.failures++
	if c.failures&(c.failures-1) == 0 {
		c.log.Warn("gateway is not responding; trying another", "gateway", before, "next", next, "reason", why, "times", c.failures)
	}
}

// useGateway takes a member for gateway. The one before may not know yet, and go on to send what
// is published: that is ignored.
func (c *Client) useGateway(next string) {
	c.gatewayEpoch.Store(rand.Uint64())
	c.gateway.Store(&pa.PID{Address: next})
}

// sendPing sends the gateway the subscription changes, and learns the other gateways from its reply.
func (c *Client) sendPing(ctx context.Context) error {
	at, hello := c.gateway.Load().Address, c.subs.nextPing()
	answer, err := c.roundTrip(ctx, at, hello)
	if err != nil || answer.Lost {
		c.subs.reset()
	}
	refused := c.refused.Load()
	switch {
	case err != nil && refused != nil:
		return errors.Join(fmt.Errorf("%w: %w", err, refused), c.reincarnate(ctx, refused))
	case err != nil:
		return err
	}
	c.refused.Store(nil)
	c.failures = 0
	c.noteIncarnation(at)
	c.updateCandidates(answer)
	c.lastGateway.Store(at)
	c.canConfirm.Store(answer.CanConfirm)
	c.fallbacks = answer.Nodes
	if !answer.Lost {
		c.subs.handleReply(hello, answer.Refused)
	}
	if answer.stays() {
		c.leavingGateways = nil
	} else {
		c.avoidLeavingGateway(ctx, answer)
	}
	c.subs.wakeIfPending()
	return nil
}

// avoidLeavingGateway switches away from a leaving gateway. It skips gateways known to be leaving,
// since those that leave together list each other. One that reappears in the list has restarted.
func (c *Client) avoidLeavingGateway(ctx context.Context, answer pingReply) {
	c.leavingGateways = slices.DeleteFunc(c.leavingGateways, func(a string) bool { return !slices.Contains(answer.Nodes, a) })
	others := slices.DeleteFunc(slices.Clone(answer.Nodes), func(a string) bool { return slices.Contains(c.leavingGateways, a) })
	if len(others) > 0 {
		c.leavingGateways = append(c.leavingGateways, answer.Self)
		c.switchGateway(ctx, others[rand.IntN(len(others))])
	}
}

// updateCandidates records which members to probe while the gateway has no quorum. A restarted
// gateway knows no members, so those known before are included.
func (c *Client) updateCandidates(answer pingReply) {
	if !answer.Apart {
		c.candidates = nil
		return
	}
	all := slices.Concat(c.candidates, answer.Beyond, c.fallbacks, c.seeds.get())
	slices.Sort(all)
	c.candidates = slices.Compact(all)
}

// noteIncarnation records which incarnation of the gateway has replied, and fails the requests to an
// earlier one.
func (c *Client) noteIncarnation(at string) {
	r, before := c.remote.Load(), c.gateway.Load()
	for _, p := range r.PeerStats() {
		if now := actor.NodePID(at, p.UID); p.Address == at && now.Id != before.Id {
			c.gateway.Store(now)
			if _, uid, known := actor.CutUID(before.Id); known {
				r.Removed(remote.Node{Address: at, UID: uid})
			}
		}
	}
}

// roundTrip sends a ping and decodes the reply.
func (c *Client) roundTrip(ctx context.Context, at string, hello ping) (answer pingReply, err error) {
	hello.Add, hello.Drop = c.withDeliveryIDs(hello.Add), c.withDeliveryIDs(hello.Drop)
	question, err := json.Marshal(hello)
	if err != nil {
		return answer, err
	}
	text, err := c.exchange(ctx, at, question, len(hello.Add)+len(hello.Drop) == 0)
	if errors.Is(err, actor.ErrNoActor) {
		return answer, fmt.Errorf("%s has no client.Gateway() among its Services", at)
	}
	if err != nil {
		return answer, err
	}
	if err := json.Unmarshal(text, &answer); err != nil {
		return answer, fmt.Errorf("client: reply from %s: %w", at, err)
	}
	if answer.Error != "" {
		return answer, errors.New("client: " + at + ": " + answer.Error)
	}
	return answer, nil
}

// handleRefusal notes why a member does not let this client connect.
func (c *Client) handleRefusal(event any) {
	refused := (*remote.RefusedError)(nil)
	if l, ok := event.(*actor.DeadLetter); ok && errors.As(l.Reason, &refused) {
		if refused.Code == remote.CodeUID && c.lastGateway.Load() == l.To.GetAddress() {
			c.superseded.Store(true)
		}
		c.refused.Store(refused)
	}
}

// reincarnate comes back under a UID above that of a former self, whose clock was ahead of this
// one. Where the member that refuses has answered before, another program has taken this
// one's place since, and keeps it.
func (c *Client) reincarnate(ctx context.Context, refused *remote.RefusedError) error {
	if refused.Code != remote.CodeUID || refused.Exceed < c.sys.UID() || c.superseded.Load() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	old := c.remote.Load()
	if err := old.Close(ctx); err != nil {
		return err
	}
	c.sys.Reincarnate(member.NextUID(time.Now(), refused.Exceed, rand.Uint64()))
	next, err := old.Reopen(nil)
	if err == nil {
		c.remote.Store(next)
	}
	return err
}
