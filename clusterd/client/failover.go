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
	"github.com/pando-go/pando/remote"
)

const (
	greetEvery     = time.Second // the gateway keeps subscriptions for some of these
	silenceTimeout = time.Second // with a gateway from which nothing comes
	retryEvery     = 100 * time.Millisecond
)

// keepAlive greets the gateway now and then, and when there is something to tell.
func (c *Client) keepAlive(ctx context.Context) {
	defer close(c.ended)
	ticker := time.NewTicker(greetEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			if c.subs.known() {
				c.signOff(context.Background(), c.gateway.Load().Address)
			}
			return
		case <-ticker.C:
			c.subs.retry()
			c.findQuorum(ctx)
		case <-c.subs.news:
		}
		if err := c.greet(ctx); err != nil && ctx.Err() == nil {
			c.failOver(err)
		}
	}
}

// signOff tells a gateway that nothing more comes from this client, and has it forget the subscriptions.
func (c *Client) signOff(ctx context.Context, at string) {
	ctx, cancel := context.WithTimeout(ctx, silenceTimeout)
	defer cancel()
	_, _ = c.ask(ctx, at, greeting{Whole: true, Last: true}) // or it does so by itself, later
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
	if answer, err := c.ask(ctx, next, greeting{}); err == nil && !answer.Apart && answer.stays() {
		c.log.Info("gateway reaches no quorum; taking another", "gateway", at, "next", next)
		c.move(ctx, next)
	}
}

// move leaves a gateway that answers.
func (c *Client) move(ctx context.Context, next string) {
	before := c.gateway.Load().Address
	c.gateway.Store(&pa.PID{Address: next}) // first, so that the last greeting follows all messages
	c.signOff(ctx, before)
	c.useGateway(next)
	c.candidates = nil
	c.subs.reset()
	c.subs.wake() // the next one may be leaving too, and waits only for clients that it knows
}

// failOver takes another member for gateway.
func (c *Client) failOver(why error) {
	before := c.gateway.Load().Address
	others := slices.DeleteFunc(slices.Concat(c.others, c.candidates, c.seeds), func(a string) bool { return a == before })
	if len(others) == 0 {
		return
	}
	next := others[rand.IntN(len(others))]
	c.useGateway(next)
	if c.failures++; c.failures&(c.failures-1) == 0 {
		c.log.Warn("gateway does not answer; trying another", "gateway", before, "next", next, "reason", why, "times", c.failures)
	}
}

// useGateway takes a member for gateway. The one before may not know yet, and go on to send what
// is published: that is ignored.
func (c *Client) useGateway(next string) {
	c.gatewayEpoch.Store(rand.Uint64())
	c.gateway.Store(&pa.PID{Address: next})
}

// greet tells the gateway what has changed here, and hears who else is there.
func (c *Client) greet(ctx context.Context) error {
	at, hello := c.gateway.Load().Address, c.subs.greeting()
	answer, err := c.ask(ctx, at, hello)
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
	c.hearQuorum(answer)
	c.lastGateway.Store(at)
	if c.others = answer.Nodes; !answer.Lost {
		c.subs.answered(hello, answer.Refused)
	}
	if answer.stays() {
		c.left = nil
	} else {
		c.moveOn(ctx, answer)
	}
	c.subs.remind()
	return nil
}

// moveOn leaves a gateway that does not stay, but not for one that has just said the same: those
// that leave at one time name each other. One that is named again after a while has started anew.
func (c *Client) moveOn(ctx context.Context, answer welcome) {
	c.left = slices.DeleteFunc(c.left, func(a string) bool { return !slices.Contains(answer.Nodes, a) })
	others := slices.DeleteFunc(slices.Clone(answer.Nodes), func(a string) bool { return slices.Contains(c.left, a) })
	if len(others) > 0 {
		c.left = append(c.left, answer.Self)
		c.move(ctx, others[rand.IntN(len(others))])
	}
}

// hearQuorum notes whom to ask if the gateway reaches no quorum. One that has started again
// knows nobody, so those that were known before count too.
func (c *Client) hearQuorum(answer welcome) {
	if !answer.Apart {
		c.candidates = nil
		return
	}
	all := slices.Concat(c.candidates, answer.Beyond, c.others, c.seeds)
	slices.Sort(all)
	c.candidates = slices.Compact(all)
}

// noteIncarnation notes which incarnation of the gateway has answered. What a former one was asked is
// answered no more.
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

// ask sends a greeting.
func (c *Client) ask(ctx context.Context, at string, hello greeting) (answer welcome, err error) {
	hello.Add, hello.Drop = c.addressed(hello.Add), c.addressed(hello.Drop)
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
		return answer, fmt.Errorf("client: answer of %s: %w", at, err)
	}
	if answer.Error != "" {
		return answer, errors.New("client: " + at + ": " + answer.Error)
	}
	return answer, nil
}

// hearRefusal notes why a member does not let this client connect.
func (c *Client) hearRefusal(event any) {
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
	ctx, cancel := context.WithTimeout(ctx, closeTime)
	defer cancel()
	old := c.remote.Load()
	if err := old.Close(ctx); err != nil {
		return err
	}
	c.sys.Reincarnate(member.NextUID(time.Now(), refused.Exceed, rand.Uint64()))
	next, err := old.Succeed(nil)
	if err == nil {
		c.remote.Store(next)
	}
	return err
}
