package actorroutine

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// volley is the length of an occasional backlog. With the slow codec it takes over 100 ms, after which
// a node continues such work in the background.
const volley = 60

// player makes the load of one node or client.
type player struct {
	*game
	name      string // differs for each process
	rnd       *rand.Rand
	sys       *actor.System
	spectator actor.Ref[note] // receives the player's notes
	joined    map[string]bool // the rooms that have got the spectator's ref in this operation
	guests    int             // numbers its guests
	cancel    context.CancelFunc
	active    sync.WaitGroup

	client *client.Client // nil on a node

	// These are zero on a client.
	node   *clusterd.Node
	group  actor.Ref[note] // sends to the spectators of all nodes
	router actor.Ref[note] // sends to one of them
}

func (g *game) newPlayer(name string, sys *actor.System, seed uint64) *player {
	spectator := handler(func(c *actor.Context[note], m note) {
		g.audit.checkAuthor(c.System(), name, m)
		g.audit.receive(name, m)
	})
	return &player{
		game: g, name: name, sys: sys, rnd: rand.New(rand.NewPCG(seed, 0)), cancel: func() {},
		spectator: must(actor.Spawn(sys, name, spectator)),
	}
}

// addToGroup makes another player's spectator a routee of this player's group.
func (p *player) addToGroup(other *player) {
	actor.AddRoutee(p.group, refAt[note](p.sys, other.sys.Address(), other.name))
}

func (p *player) start(pace time.Duration) {
	ctx, cancel := context.WithCancel(context.Background())
	p.cancel, p.joined = cancel, map[string]bool{}
	p.active.Go(func() {
		for sleep(ctx, time.Duration(p.rnd.Int64N(int64(2*pace)))) {
			p.takeTurn(ctx)
		}
	})
}

// stop waits for the player's asks.
func (p *player) stop() {
	p.cancel()
	p.active.Wait()
}

func (p *player) takeTurn(ctx context.Context) {
	p.tellRoom(p.pick(p.rooms.Name))
	p.useTable(ctx, p.pick(p.tables.Name))
	if p.client != nil {
		p.announce(chat)
	} else {
		p.sendToSpectators()
	}
	match, shop := p.pick(matchKind), p.pick(shopKind)
	switch n := p.rnd.IntN(100); {
	case n == 0:
		for range volley {
			p.tellMatch(match)
		}
	case n == 1:
		p.ask(shop, byFailing, 0)
	case n < 40:
		methods := []method{inHandler, withGo, withTwoGos, fromGo, withAskThen, byDelegate}
		p.ask(shop, methods[n%len(methods)], workTime)
	default:
		p.tellMatch(match)
	}
}

// pick returns the id of a random entity.
func (p *player) pick(kind string) string { return entityID(kind, p.rnd.IntN(entitiesPerKind)) }

func (p *player) useTable(ctx context.Context, id string) {
	switch n := p.rnd.IntN(10); {
	case n == 0:
		p.announce(news)
	case n == 1 && p.node != nil:
		p.visit(ctx, id)
	case n < 5:
		p.tables.Ref(p.sys, id).Tell(p.audit.tell(p.name, entityName(p.tables.Name, id)))
	}
}

func (p *player) announce(topic pubsub.Topic[note]) {
	m := p.sign(p.audit.broadcast(p.name, route(topic.Name())))
	if p.client != nil {
		client.Publish(p.client, topic, m)
	} else {
		p.publish(p.node, topic, m)
	}
}

func (p *player) tellRoom(id string) {
	m := p.audit.tell(p.name, entityName(p.rooms.Name, id))
	if !p.plain && p.node != nil { // the text of a client's ref works only on its gateway
		m.ReplyTo = p.spectator.String()
	}
	if !p.joined[id] || p.rnd.IntN(2) == 0 { // otherwise a plain room needs the ref in its state
		m, p.joined[id] = p.sign(m), true
	}
	p.rooms.Ref(p.sys, id).Tell(m)
}

func (p *player) tellMatch(id string) {
	p.matches.Ref(p.sys, id).Tell(p.audit.tell(p.name, entityName(p.matches.Name, id)))
}

// sign adds the spectator's ref to a note of the plain game.
func (p *player) sign(m note) note {
	if p.plain {
		m.Author, m.Signed = p.spectator, true
	}
	return m
}

func (p *player) sendToSpectators() {
	switch p.rnd.IntN(5) {
	case 0:
		p.announce(chat)
	case 1:
		p.group.Tell(p.sign(p.audit.broadcast(p.name, viaGroup)))
	default:
		p.router.Tell(p.sign(p.audit.anycast(p.name)))
	}
}

func (p *player) ask(id string, how method, takes time.Duration) {
	m := p.audit.newRequest(how, takes, p.plain)
	p.active.Go(func() {
		reply, err := actor.Ask[any](context.Background(), p.shops.Ref(p.sys, id).With(m).Within(askTimeout))
		if err == nil && reply != m.reply() {
			p.audit.fail("wrong replies", "%s got %T %[2]v, want %T %[3]v", p.name, reply, m.reply())
		}
		if err != nil {
			p.audit.askFailed(failedAsk{p.name, entityName(p.shops.Name, id), m, err})
		}
	})
}
