package pubsub

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/tidwall/btree"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/seedjoin/member"
)

// prefix begins the id under which a node passes a message on to another:
//
//	$topic/HOPS/GROUP/TOPIC/   to one member of a group
//	$topic/MARK//TOPIC/        to all other subscribers; see [mark]
//
// By that, package remote chooses the connection, so that all that one node sends another
// for a topic stays in order. GROUP is escaped; the last slash keeps a topic that ends in
// #123 from looking like an id that is meant for an incarnation.
const prefix = "$topic/"

// mediator is a node's side of all topics.
type mediator struct {
	node    *clusterd.Node
	sys     *actor.System
	tables  *tables.Tables
	watcher actor.Ref[any] // watches subscribers
	pending pending
	fanOut  *fanOut
	ctx     context.Context // ends when the node stops
	cancel  context.CancelFunc

	marks         markClock
	entities      entities
	handOvers     handOvers
	confirmations confirmations

	decoders sync.Map // from decoderKey to topics.Decoder; written under subscribeMu

	firstRouter sync.Once
	routed      sync.Map // the set of topics that have a router here
	queued      sync.Map // the set of notifications that the watcher has yet to take

	subscribeMu sync.Mutex             // keeps subscribers and the table consistent
	subscribers map[string]*subscriber // by ref, those of this node; under subscribeMu
	mu          sync.RWMutex           // guards what follows
	topics      map[string]*topic
	closing     map[string]*gossipstore.Entry // by topic: the closing row with the highest mark
	total       int                           // subscriptions of all topics
}

// subscriber is an actor of this node.
type subscriber struct {
	process pa.Process          // tells it from a later one of the same name
	groups  map[string][]string // by topic
}

// topic is what a node knows of the subscribers of one topic.
type topic struct {
	all    map[subscription]bool
	routed map[subscription]string // the routees of the subscriptions that are not closing; see [mediator.routee]
	refs   map[string]int          // how many of those each routee has
	mark   mark                    // the highest seen
	groups map[string]*group       // "" has those that get every message
}

// subscriberTree is a [btree.Map]. It is an interface so that importers do not compile that type again.
type subscriberTree interface {
	Set(id string, who *pa.PID) (*pa.PID, bool)
	Delete(id string) (*pa.PID, bool)
	GetAt(index int) (id string, who *pa.PID, ok bool)
	Len() int
	Values() []*pa.PID
}

type group struct {
	local  subscriberTree             // by id; unlike a map it can be indexed, for a random pick
	remote map[string]int             // by the address of another node: how many it has
	cached atomic.Pointer[recipients] // nil = not known since the last change

	locals  map[string]local // by id
	sampler sampler          // of the broadcasts
}

// local is a subscription on this node.
type local struct {
	outlet  *outlet // nil for an actor, which has the backlog
	backlog *backlog
}

// recipients are the targets of a broadcast: the local subscribers and the mediators of other nodes.
type recipients struct {
	local, nodes []*pa.PID
	locals       []local // parallel to local
	mark         mark
	sampler      *sampler
}

// recipients returns the cached targets of a broadcast. Callers hold the mediator's lock, for reading at least.
func (t *topic) recipients(name string) *recipients {
	g := t.groups[""]
	if a := g.cached.Load(); a != nil {
		return a
	}
	a := &recipients{local: g.local.Values(), locals: make([]local, g.local.Len()), sampler: &g.sampler, mark: max(t.mark, 1)} // zero would skip nothing
	for i, who := range a.local {
		a.locals[i] = g.locals[who.Id]
	}
	for address := range g.remote { // order: each gets the message by itself
		a.nodes = append(a.nodes, broadcastPID(address, name, a.mark))
	}
	g.cached.Store(a)
	return a
}

// mediatorPID returns the PID at which another node's mediator receives a topic's messages.
func mediatorPID(address, hops, group, topic string) *pa.PID {
	return &pa.PID{Address: address, Id: prefix + hops + "/" + url.PathEscape(group) + "/" + topic + "/"}
}

func (h *mediator) subscribe(s subscription, who *pa.PID, decoder topics.Decoder) error {
	h.subscribeMu.Lock()
	defer h.subscribeMu.Unlock()
	rows := []gossipstore.Write{{Table: table, Key: s.key(), Owned: true}}
	known, now := h.subscribers[s.ref], inbox.ProcessOf(h.sys.Proto(), who)
	switch {
	case known == nil:
	case known.process != now: // the watcher has not seen the predecessor stop yet
		rows = append(known.allDeletes(s.ref), rows...)
		h.dropDecoders(known, who)
		known = nil
	case slices.Contains(known.groups[s.topic], s.group):
		return nil
	}
	if decoder != nil { // before the write, which starts deliveries
		h.decoders.Store(decoderKey{s.topic, who.Id}, decoder)
	}
	if err := h.write(rows...); err != nil {
		if known == nil || known.groups[s.topic] == nil {
			h.decoders.Delete(decoderKey{s.topic, who.Id})
		}
		return err
	}
	if known == nil {
		known = &subscriber{now, map[string][]string{}}
		h.subscribers[s.ref] = known
		h.watcher.Tell(watch{who, now})
	}
	known.groups[s.topic] = append(known.groups[s.topic], s.group)
	if h.sys.ServiceHandle().Reach(who.Id) == actor.ReachNamed {
		h.sys.ServiceHandle().SetExposed(who.Id, true) // for routers on other nodes
	}
	return nil
}

func (h *mediator) unsubscribe(ref string, who *pa.PID, topic string) error {
	h.subscribeMu.Lock()
	defer h.subscribeMu.Unlock()
	known := h.subscribers[ref]
	if known == nil {
		return nil
	}
	defer h.decoders.Delete(decoderKey{topic, who.Id})
	rows := known.topicDeletes(ref, topic)
	delete(known.groups, topic)
	if len(known.groups) == 0 {
		delete(h.subscribers, ref)
	}
	return h.write(rows...)
}

// removeStopped ends the subscriptions of an actor that has stopped, or returns the subscriber that has its name.
func (h *mediator) removeStopped(ref string, who *pa.PID) (successor pa.Process, err error) {
	h.subscribeMu.Lock()
	defer h.subscribeMu.Unlock()
	known := h.subscribers[ref]
	if now := inbox.ProcessOf(h.sys.Proto(), who); known != nil && now != nil && now == known.process {
		return now, nil
	}
	h.sys.ServiceHandle().SetExposed(who.Id, false)
	if known == nil {
		return nil, nil
	}
	delete(h.subscribers, ref)
	defer h.dropDecoders(known, who)
	return nil, h.write(known.allDeletes(ref)...)
}

// topicDeletes returns the writes that delete the subscriptions to a topic.
func (s *subscriber) topicDeletes(ref, topic string) (rows []gossipstore.Write) {
	for _, group := range s.groups[topic] {
		rows = append(rows, gossipstore.Write{Table: table, Key: subscription{topic, group, ref}.key(), Owned: true, Deleted: true})
	}
	return rows
}

// allDeletes returns the writes that delete all subscriptions.
func (s *subscriber) allDeletes(ref string) (rows []gossipstore.Write) {
	for topic := range s.groups { // order: each by itself
		rows = append(rows, s.topicDeletes(ref, topic)...)
	}
	return rows
}

func (h *mediator) write(rows ...gossipstore.Write) error {
	err := h.tables.Write(rows...)
	if errors.Is(err, gossipstore.ErrTooLarge) {
		return fmt.Errorf("%w: %w", ErrBadName, err)
	}
	return err
}

// handleChange applies a change of the subscription table to topics.
func (h *mediator) handleChange(old, new *gossipstore.Entry) {
	s, ok := parseSubscription(cmp.Or(new, old))
	if !ok {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	t := h.topics[s.topic]
	if t == nil {
		t = &topic{all: map[subscription]bool{}, routed: map[subscription]string{}, refs: map[string]int{}, groups: map[string]*group{}}
		h.topics[s.topic] = t
	}
	if ref, err := actor.ParseRef[any](h.sys, s.ref); err == nil {
		h.applyRow(t, s, ref.PID(), new)
	}
	if len(t.all) == 0 {
		delete(h.topics, s.topic)
		delete(h.closing, s.topic)
	}
	if _, ok := h.routed.Load(s.topic); ok {
		h.notify(s)
	}
}

// applyRow applies the row of a subscription, which is nil if that has ended. Callers hold the lock.
func (h *mediator) applyRow(t *topic, s subscription, who *pa.PID, row *gossipstore.Entry) {
	isLocal, closing := who.Address == h.sys.Address(), row != nil && isClosing(row.Value)
	var m mark
	if row != nil {
		m = parseMark(row.Value)
	}
	if present := row != nil && (!closing || isLocal || s.group == ""); t.all[s] != present {
		before := len(t.all)
		t.change(s, who, present, h.sys.Address())
		h.total += len(t.all) - before
		if present && isLocal {
			t.groups[s.group].locals[who.Id] = local{h.outletAt(who), &backlog{mailboxLen: h.sys.ServiceHandle().MailboxLen(who)}}
		}
	}
	if row != nil && !closing {
		t.addRoutee(s, h.routee(s.ref, who))
	} else {
		t.removeRoutee(s)
	}
	if s.group == "" {
		h.raiseMark(t, m)
	}
	switch highest := h.closing[s.topic]; {
	case closing && s.group == "" && (highest == nil || m > parseMark(highest.Value)):
		h.closing[s.topic] = row
	case row == nil && highest != nil && highest.Key == s.key():
		delete(h.closing, s.topic)
	}
}

// raiseMark makes the later broadcasts of a topic carry at least a mark. Callers hold the lock.
func (h *mediator) raiseMark(t *topic, m mark) {
	if g := t.groups[""]; g != nil && m > t.mark {
		h.marks.observe(m)
		t.mark = m
		g.cached.Store(nil)
	}
}

// routee returns the ref by which routers and [Topic.Members] reach a subscriber. That of an entity stays the same
// when it moves.
func (h *mediator) routee(ref string, who *pa.PID) string {
	if name, ok := entityOf(who.Id); ok && router.Of(h.sys).RoutesEntities() {
		return actor.RefOf[any](h.sys, pa.NewPID(actor.EntityAddress, name)).String()
	}
	return ref
}

func (t *topic) addRoutee(s subscription, routee string) {
	if t.routed[s] == "" {
		t.routed[s] = routee
		t.refs[routee]++
	}
}

func (t *topic) removeRoutee(s subscription) {
	if routee := t.routed[s]; routee != "" {
		delete(t.routed, s)
		if t.refs[routee]--; t.refs[routee] == 0 {
			delete(t.refs, routee)
		}
	}
}

func (t *topic) change(s subscription, who *pa.PID, joins bool, self string) {
	g := t.groups[s.group]
	if g == nil {
		g = &group{local: new(btree.Map[string, *pa.PID]), remote: map[string]int{}, locals: map[string]local{}}
		t.groups[s.group] = g
	}
	g.cached.Store(nil)
	switch {
	case joins:
		t.all[s] = true
		if who.Address == self {
			g.local.Set(who.Id, who)
		} else {
			g.remote[who.Address]++
		}
		return
	case who.Address == self:
		g.local.Delete(who.Id)
		delete(g.locals, who.Id)
	default:
		g.remote[who.Address]--
		if g.remote[who.Address] == 0 {
			delete(g.remote, who.Address)
		}
	}
	delete(t.all, s)
	if g.local.Len()+len(g.remote) == 0 {
		delete(t.groups, s.group)
	}
}

// members returns the routees of a topic by their subscriptions.
func (h *mediator) members(name string) map[subscription]string {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if t := h.topics[name]; t != nil {
		return maps.Clone(t.routed)
	}
	return nil
}

// reachable are the addresses of the members that can be reached, and this node's before it is one.
func (h *mediator) reachable() map[string]bool {
	list := map[string]bool{h.sys.Address(): true}
	for _, m := range h.node.View().Members {
		list[m.Address] = m.Reachable
	}
	return list
}

// staying are the addresses of the members that can be reached and are not leaving.
func (h *mediator) staying() map[string]bool {
	list := map[string]bool{}
	for _, m := range h.node.View().Members {
		list[m.Address] = m.Reachable && m.Status < member.Leaving
	}
	return list
}
