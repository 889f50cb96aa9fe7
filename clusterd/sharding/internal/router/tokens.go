package router

import (
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/remote/throttle"
)

const (
	homeWait   = 10 * time.Second // how long a message waits for its home
	nobodyWait = 3 * time.Second  // the same if no member hosts the kind
)

// Tokens owns the kinds of which each slot has a token, and runs the entities whose
// token is on this node: each is an actor. What moves slots is called on one
// goroutine.
type Tokens struct {
	*Router
	cfg     TokensConfig
	log     *slog.Logger
	kinds   map[string]*kind // that run here; fixed before traffic
	view    atomic.Pointer[View]
	lease   atomic.Pointer[lease]
	begun   time.Time
	clock   atomic.Uint32 // in seconds since then; moves only if some kind passivates
	stopped atomic.Bool   // nothing starts any more
	quiet   chan struct{} // has a token when there may be no entity left
}

// TokensConfig is what Tokens need of their node.
type TokensConfig struct {
	System *actor.System
	MayAct func() bool         // the node has its lease
	Poke   func()              // asks for a Tick soon
	Closed func(homes.Stopped) // nothing runs in some slots any more; any goroutine
}

// View is what Tokens want to know of the active view. It never changes.
type View struct {
	homes.View
	Cluster string // of fixed length; a later cluster, or branch of one, has a higher one
}

// NewTokens takes its place in the actor system. It runs before traffic.
func NewTokens(cfg TokensConfig) (*Tokens, error) {
	r := of(cfg.System, cfg.Poke)
	if r.tokens != nil {
		return nil, errors.New("sharding: installed twice in this actor system")
	}
	t := &Tokens{Router: r, cfg: cfg, begun: time.Now(), log: throttle.Logger(r.sys.Log()), kinds: map[string]*kind{}, quiet: make(chan struct{}, 1)}
	t.lease.Store(newLease())
	t.view.Store(&View{})
	r.tokens = t
	r.sys.HandlePrefix(tokenPrefix, Inlet(t.receive))
	r.sys.HandlePrefix(flushedID, Inlet(r.takeFlushed))
	return t, nil
}

// receive takes a message that another node has passed on.
func (t *Tokens) receive(id string, msg any) {
	to, ok := parseToken(id)
	if !ok {
		t.refuse(to, msg, ErrBadID)
		return
	}
	t.route(to, msg)
}

// Options say how entities of a kind run here.
type Options struct {
	Idle     time.Duration // they end after that long without a message; 0 = never
	Limit    int           // how many may run; 0 = any number
	Remember bool          // they start at a new home without a message
	Always   []string      // the ids of those that run wherever their slots are
}

// kind is a kind that runs here.
type kind struct {
	Options
	always   map[uint16][]string // Options.Always by slot
	unused   [slots.Count]bool   // is here, and nothing came for it yet; each under its slot's lock
	spawn    func(*entity) error // starts the actor
	look     time.Time           // when to look for idle entities; owned by the node's goroutine
	aged     time.Time           // when to look next if the limit is kept; owned by the node's goroutine
	looking  atomic.Bool         // a walk looks for idle entities
	waiting  Stopwatch           // of messages, as far as they are measured
	handling Stopwatch
	held     atomic.Int64 // slots
	entities atomic.Int64
}

// Follow takes over an active view.
func (t *Tokens) Follow(v *View) { t.view.Store(v) }

// KeepRoutes forgets the routes of all kinds but these, which are sorted.
func (t *Tokens) KeepRoutes(kinds []string) { t.table.keep(kinds) }

// View returns the newest one.
func (t *Tokens) View() *View { return t.view.Load() }

func (t *Tokens) patience(kind string) (time.Duration, error) {
	switch {
	case t.stopped.Load():
		return 0, ErrStopped
	case !t.View().Hosted(kind):
		return nobodyWait, ErrNobody
	}
	return homeWait, ErrNoHome
}

func (t *Tokens) refuse(to target, msg any, reason error) {
	if isFlush(msg) {
		return // who sent it goes on by itself
	}
	_, m, from := pa.UnwrapEnvelope(msg)
	t.sys.DeadLetter(to.ref(), from, m, reason)
}

func (t *Tokens) deliver(s *slot, q *queue, to target, msg any) bool {
	if q == nil || q.state != running || len(q.waiting)+len(q.own) > 0 || s.late && to.hops == 0 || isFlush(msg) {
		return false
	}
	t.touch(q)
	if Sampled(s.count.Add(1)) {
		q.entity.PostUserMessage(markOf(time.Now()))
	}
	q.entity.PostUserMessage(msg)
	s.shard.RUnlock()
	return true
}

func (t *Tokens) work(q *queue) bool {
	if way := t.table.at(q.slot.key); way == nil || !t.mustFlush(way) {
		q.slot.late = false
	}
	switch ready := t.ready(q); {
	case q.slot.cargo != nil:
		return false
	case q.state == running && ready:
		t.handOver(q)
	case q.state == idle && len(q.waiting) > 0 && isFlush(q.waiting[0].msg):
		mark := q.waiting[0].msg
		q.waiting = q.waiting[1:]
		t.count(q.slot, -1)
		t.answer(q, mark)
	case q.state == idle && q.resting():
		return t.refuseAsks(q)
	case q.state == paused && t.mayAct():
		q.state = running
		q.entity.PostSystemMessage(goOnMark{})
	case q.state == idle && (ready || q.restored != nil && !q.tired || q.due()) && !t.stopped.Load() && t.mayAct():
		t.start(q)
	default:
		return false
	}
	return true
}

// handOver gives what waits to the entity that runs, and answers the markers
// among it: whoever sent one may go on. Callers hold the lock, which it gives up
// while it answers.
func (t *Tokens) handOver(q *queue) {
	var marks []any
	t.touch(q)
	list := t.take(q)
	q.slot.count.Add(uint32(len(list)))
	for _, h := range list {
		if isFlush(h.msg) {
			marks = append(marks, h.msg)
			continue
		}
		q.entity.PostUserMessage(markOf(h.since))
		q.entity.PostUserMessage(h.msg)
	}
	t.answer(q, marks...)
}
