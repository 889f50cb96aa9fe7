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
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	pingEvery      = time.Second // the gateway keeps subscriptions for some of these
	silenceTimeout = time.Second // with a gateway from which nothing comes
	retryEvery     = 100 * time.Millisecond
)

// keepAlive pings the gateway periodically, and at once when subscriptions change.
func (c *Client) keepAlive(ctx context.Context) {
	defer close(c.ended)
	defer c.parting.Wait()
	var timer inbox.Timer
	pingAt := time.Now().Add(pingEvery)
	for {
		var takeOverCheck <-chan time.Time
		if c.former.Load() != nil {
			takeOverCheck = time.After(retryEvery)
		}
		select {
		case <-ctx.Done():
			c.releaseFormerGateway(context.Background())
			if c.subs.maybeRegistered() {
				c.closeSession(context.Background(), c.gateway.Load().Address, ping{Whole: true, Last: true})
			}
			return
		case <-timer.After(time.Until(pingAt)):
			pingAt = time.Now().Add(pingEvery)
			c.subs.retry()
			c.findQuorum(ctx)
		case <-c.subs.wakeup:
		case <-takeOverCheck:
		}
		if err := c.sendPing(ctx); err != nil && ctx.Err() == nil {
			c.failOver(err)
		}
	}
}

// closeSession sends a ping that makes a gateway forget the subscriptions.
func (c *Client) closeSession(ctx context.Context, at string, closing ping) {
	ctx, cancel := context.WithTimeout(ctx, silenceTimeout)
	defer cancel()
	_, _ = c.roundTrip(ctx, at, closing) // or it does so by itself, later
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
		c.abandonGateway(next)
		c.moveSubscriptions(ctx, at, ping{Whole: true, Last: true})
	}
}

// moveSubscriptions ends the subscriptions at the former gateway. The next ping makes them at the current one.
func (c *Client) moveSubscriptions(ctx context.Context, former string, closing ping) {
	c.closeSession(ctx, former, closing)
	c.ignoreFormerGateways()
	c.candidates = nil
	c.subs.reset(false)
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
	c.ignoreFormerGateways()
	c.abandonGateway(next)
	c.failures++
	if c.failures&(c.failures-1) == 0 {
		c.log.Warn("gateway is not responding; trying another", "gateway", before, "next", next, "reason", why, "times", c.failures)
	}
}

// ignoreFormerGateways drops what is published through them. They may not know of the switch yet.
func (c *Client) ignoreFormerGateways() {
	c.gatewayEpoch.Store(rand.Uint64())
	if former := c.former.Swap(nil); former != nil {
		former.release()
	}
}

// abandonGateway switches to another member without waiting for the messages in transit.
func (c *Client) abandonGateway(next string) {
	c.stamp.Failovers++
	c.setGateway(&pa.PID{Address: next})
}

func (c *Client) setGateway(member *pa.PID) {
	c.gateway.Store(&route{PID: member, publisher: pa.NewPID(c.sys.Address(), c.stamp.ID())})
}

// sendPing sends the gateway the subscription changes, and learns the other gateways from its reply.
func (c *Client) sendPing(ctx context.Context) error {
	at, hello := c.gateway.Load().Address, c.subs.nextPing()
	former := c.former.Load()
	if former != nil {
		hello.From, hello.FromEpoch, hello.Switching = former.address, former.epoch, true // this gateway may be leaving too
	}
	answer, err := c.roundTrip(ctx, at, hello)
	lost := err != nil || answer.Lost || answer.Missed
	if lost && former != nil {
		c.ignoreFormerGateways()
	}
	if lost && !c.closing.Load() {
		c.subs.reset(false)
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
	c.fallbacks = answer.Nodes
	if !lost {
		c.subs.handleReply(hello, answer.Refused)
	}
	if !answer.TakingOver && !c.subs.hasMoving() {
		c.releaseFormerGateway(ctx)
	}
	if answer.stays() {
		c.leavingGateways = nil
	} else if c.former.Load() == nil {
		c.avoidLeavingGateway(ctx, answer)
	}
	c.subs.wakeIfPending()
	return nil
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
			c.setGateway(now)
			if _, uid, known := actor.CutUID(before.Id); known {
				c.sys.ServiceHandle().IncarnationRemoved(at, uid) // not Removed: a stale name may have led to a node that still runs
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
	c.sys.ServiceHandle().Reincarnate(member.NextUID(time.Now(), refused.Exceed, rand.Uint64()))
	next, err := old.Reopen(nil)
	if err == nil {
		c.remote.Store(next)
	}
	return err
}
