package actorroutine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

const (
	clusterName  = "game"
	initialNodes = 4
	shards       = 4

	// transitTime is ample for a message or a subscription to arrive.
	transitTime = time.Second
)

// routine is the cluster of TestRoutine, and its operator.
type routine struct {
	operator[*player]
	*game
	stores    map[int]*store.Memory
	clients   []*player     // oldest first
	paused    atomic.Value  // the address of the paused node, if any
	dialed    sync.Map      // each link for which there has been a connection
	readDelay atomic.Int64  // how late the clients receive
	processes int           // numbers the players
	pace      time.Duration // 0 while there is no load
}

func newRoutine(seed uint64) *routine {
	return &routine{operator: newOperator[*player](seed), game: newGame(seed%2 == 0), stores: map[int]*store.Memory{}}
}

func (r *routine) configure(i int) clusterd.Config {
	if r.stores[i] == nil {
		r.stores[i] = new(store.Memory)
	}
	backend := embedded.New(durable.Config{Store: r.stores[i], Shards: shards})
	typed := entity.Host(backend, deposit.Handle(addCoins), saveRecord.Handle(setCount), loadRecord.Handle(getCount))
	cfg := clusterd.Config{
		Name: clusterName, Seeds: []string{}, FoundAlone: len(r.members) == 0, Expose: []string{"*"},
		Logger:    r.logger(r.Address(i)),
		Transport: remote.Config{Codecs: r.codecs()},
		Services:  append(r.services(), client.Gateway(), typed),
	}
	for _, seed := range r.running() {
		cfg.Seeds = append(cfg.Seeds, r.Address(seed))
	}
	return cfg
}

func (r *routine) form(k *clustertest.Kit) {
	r.Kit = k
	for range initialNodes {
		r.add()
	}
	r.awaitMoves()
	r.audit.reset() // a new cluster warns that it creates its store
}

// close stops what the kit does not know of.
func (r *routine) close() {
	r.audit.slowCodec.Store(false)
	r.paused.Store("")
	r.stopLoad()
	for _, p := range r.clients {
		r.check(p.client.Close())
	}
	r.clients = nil
}

func (r *routine) add() {
	r.logf("add node %d", r.Len()+1)
	r.enlist(r.Add())
}

func (r *routine) restart(i int) {
	r.logf("start node %d", i)
	r.Restart(i)
	r.enlist(i)
}

// enlist starts the player of a new node.
func (r *routine) enlist(i int) {
	n := r.Node(i)
	p := r.newPlayer(r.nextName(fmt.Sprint("node", i)), n.System(), r.rnd.Uint64())
	for _, topic := range []pubsub.Topic[note]{chat, events, jobs} {
		r.check(topic.Subscribe(n, p.spectator))
	}
	p.node = n
	p.group = must(actor.Group(p.sys, "", nil, actor.Broadcast[note]))
	p.router = must(pubsub.Router(n, "", jobs, actor.RoundRobin[note]))
	r.members[i] = p
	for _, other := range r.members {
		p.addToGroup(other)
		other.addToGroup(p)
	}
	if r.pace > 0 {
		p.start(r.pace)
	}
	r.Settle()
	r.audit.addSpectator(p.name)
}

// stop does what SIGTERM does.
func (r *routine) stop(i int) {
	r.prepareLeave(i)()
	if len(r.members) > 0 {
		r.Settle()
	}
}

// prepareLeave stops a node's player, and returns a function with which any goroutine can stop the node.
func (r *routine) prepareLeave(i int) (leave func()) {
	p := r.members[i]
	p.stop()
	delete(r.members, i)
	r.logf("stop node %d", i)
	r.audit.expectLeave(p.name, r.Address(i))
	return func() {
		began := time.Now()
		if err := errors.Join(p.node.Close(), p.node.Err()); err != nil && r.audit.blamesOnlyCrash(err) {
			r.logf("node %d has lost states in the crash: %v", i, err)
		} else if err != nil && r.audit.excuseLeave(err) {
			r.logf("node %d has run out of time: %v", i, err)
		} else if err != nil {
			r.T.Errorf("node %d has not left gracefully, after %v: %v", i, time.Since(began), err)
		}
		r.logf("node %d has left", i)
	}
}

// pause freezes a node while wait runs.
func (r *routine) pause(i int, wait func()) {
	p, uid := r.members[i], r.Node(i).Self().UID
	r.logf("pause node %d", i)
	r.audit.expectFailure(p.sys, append(r.dependents(i, 0), p.name))
	r.Freeze(i)
	r.paused.Store(r.Address(i))
	wait()
	r.logf("resume node %d", i)
	r.paused.Store("")
	r.Thaw(i)
	r.Settle()
	if p.node.Self().UID != uid {
		r.logf("node %d has rejoined", i)
		for _, other := range r.others(i) { // the node's own group must need no repair
			r.members[other].addToGroup(p)
		}
	}
}

// entitiesOn returns the names of the players' entities that a node hosts.
func (r *routine) entitiesOn(i int) (names []string) {
	add := func(kind, id string) {
		if sharding.Home(r.Node(i), kind, id) == r.Address(i) {
			names = append(names, entityName(kind, id))
		}
	}
	add(r.scoreboard.Name, sharding.SingletonID)
	for _, kind := range []string{r.rooms.Name, r.tables.Name, r.matches.Name, r.shops.Name} {
		for id := range entitiesPerKind {
			add(kind, entityID(kind, id))
		}
	}
	return names
}

// awaitMoves ends an operation, so that the next one knows which entities a failure affects. The changes within
// an operation do not wait for moves.
func (r *routine) awaitMoves() { r.Eventually("the moves end", r.balanced) }

// balanced reports whether every node has its share of the slots of each kind.
func (r *routine) balanced() bool {
	for _, p := range r.members {
		for _, kind := range sharding.Stats(p.node).Kinds {
			if extra := kind.Slots - slots.Count/len(r.members); extra < 0 || extra > 1 {
				return false
			}
		}
	}
	return true
}

func (r *routine) startLoad(pace time.Duration) {
	r.pace = pace
	for _, p := range r.players() {
		p.start(pace)
	}
}

func (r *routine) stopLoad() {
	r.pace = 0
	for _, p := range r.players() {
		p.cancel()
	}
	for _, p := range r.players() {
		p.stop()
	}
}

func (r *routine) players() []*player {
	return slices.AppendSeq(slices.Clone(r.clients), maps.Values(r.members))
}

func (r *routine) nextName(prefix string) string {
	r.processes++
	return fmt.Sprint(prefix, "-", r.processes)
}
