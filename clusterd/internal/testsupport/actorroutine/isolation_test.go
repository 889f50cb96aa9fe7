package actorroutine

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
)

const (
	// A burst keeps its receiver busy for burstTime. Unrelated work must finish within promptly, which
	// allows for several round trips on a slow link.
	burstTime   = 4 * time.Second
	burstLength = int(burstTime / codecTime)
	promptly    = burstTime / 2

	probes      = 8      // of each kind, with different names, so that they use every connection
	longMailbox = 70_000 // messages; enough to be reported
)

// wallet is a typed entity.
type wallet struct{ Coins int }

var (
	wallets = entity.Define[wallet]("wallet")
	deposit = entity.NewMethod[int, int](wallets, "deposit")
	replays = pubsub.NewJSONTopic[bulky]("replays")

	sink = handler(func(*actor.Context[bulky], bulky) {})
	echo = handler(func(c *actor.Context[request], m request) { c.Reply(m) })
)

func addCoins(c *entity.Context[wallet], coins int) (int, error) {
	c.State.Coins += coins
	return c.State.Coins, nil
}

// burst overloads a topic, which may delay only publications.
func (r *routine) burst(subject int) {
	from, to := r.members[r.others(subject)[0]], r.members[subject]
	r.check(replays.Subscribe(to.node, must(actor.Spawn(to.sys, "", sink))))
	time.Sleep(transitTime)
	r.overload(func() { r.check(replays.Publish(from.node, bulky{})) },
		typedCall(from), typedCall(to), listen(from), listen(to), ask(to, from), ask(from, to))
}

// flood overloads the connection to an actor, which may delay tells and asks in that direction.
func (r *routine) flood(subject int) {
	from, to := r.members[r.others(subject)[0]], r.members[subject]
	ref := spawnFor(from, to, sink)
	r.overload(func() { ref.Tell(bulky{}) },
		typedCall(from), typedCall(to), listen(from), listen(to), ask(to, from))
}

// overload sends a burst, and checks that it does not delay the unrelated work.
func (r *routine) overload(send func(), unrelated ...probe) {
	r.runProbes(unrelated, askTimeout) // waits for shards that still recover from an earlier operation
	r.audit.expectOverload()
	for range burstLength {
		send()
	}
	r.runProbes(unrelated, promptly)
	time.Sleep(burstTime)
}

func (r *routine) runProbes(all []probe, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(r.T.Context(), timeout)
	defer cancel()
	var running sync.WaitGroup
	for _, p := range all {
		for i := range probes {
			running.Go(func() {
				if err := p.run(ctx, fmt.Sprint(i)); err != nil {
					r.audit.fail("delayed work", "%s, within %v: %v", p.name, timeout, err)
				}
			})
		}
	}
	running.Wait()
}

// probe is work that has nothing to do with a burst.
type probe struct {
	name string
	run  func(ctx context.Context, id string) error
}

func typedCall(p *player) probe {
	return probe{"typed call on " + p.name, func(ctx context.Context, id string) error {
		_, err := deposit.Call(ctx, p.node, id, 1)
		return err
	}}
}

func listen(p *player) probe {
	return probe{"Listen on " + p.name, func(ctx context.Context, id string) error {
		_, err := pubsub.NewTopic[note](id).Listen(ctx, p.node)
		return err
	}}
}

func ask(from, to *player) probe {
	return probe{"ask from " + from.name + " to " + to.name, func(ctx context.Context, _ string) error {
		_, err := actor.Ask[request](ctx, spawnFor(from, to, echo).With(request{}))
		return err
	}}
}

// spawnFor starts an actor on the node of host, and returns the ref with which user reaches it.
func spawnFor[M any](user, host *player, behavior func() actor.Behavior[M]) actor.Ref[M] {
	return must(actor.ParseRef[M](user.sys, must(actor.Spawn(host.sys, "", behavior)).String()))
}

// growMailbox sends to an actor faster than it can receive, until the log names it.
func (r *routine) growMailbox(subject int) {
	const name, steps = "laggard", 30
	ctx, release := context.WithCancel(r.T.Context())
	defer release()
	laggard := must(actor.Spawn(r.members[subject].sys, name, handler(func(*actor.Context[bulky], bulky) {
		if ctx.Err() == nil {
			sleep(ctx, 100*time.Millisecond)
		}
	})))
	r.audit.expectOverload()
	for range steps {
		for range longMailbox / steps {
			laggard.Tell(bulky{})
		}
		time.Sleep(time.Second)
		if r.audit.hasWarning(name) {
			return
		}
	}
	r.audit.fail("unreported queues", "no warning names an actor with about %d waiting messages", longMailbox)
}
