package durable

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// Send has another actor handle msg: a durable entity once, any other at least once. What
// is sent is stored with what this message changes, and repeated until the receiver has
// handled it: over moves, crashes of either side, and restarts of all nodes. A receiver gets
// what the entities of one shard send it in the order in which they did; one that is not
// durable may get a message again after later ones. A kind is durable if this node's [Host]
// has it; with package sharding, any other kind is taken for one of that package. So all nodes
// must host a new durable kind before entities send to it.
//
// What the receiver's behavior returns as an error, or a message that it does not accept,
// is not repeated: it is logged at WARN, counted in [Status] and made a dead letter. So is what is
// for an actor without a name that has stopped, and what waits for a day for a kind that nobody hosts,
// for a program that knows its type, for a receiver that cannot start or has too many timers, or for
// an actor that is not durable. If such an actor fails with context.Canceled, it gets the message again.
// So what it passes to Fail after its context has ended must wrap that error.
//
// A send whose handling meets ErrFull is repeated without end. So a cycle of sends must not multiply
// until it fills its own shard.
//
// Errors: [ErrNotFinalized]; [ErrFull] if a million messages of the shard are under way,
// and then this message is undone; one if to is the zero Ref, an actor of a client or an entity of a
// kind that is not known here, or if msg cannot be stored.
func (c *Context) Send(to actor.Addressable, msg proto.Message) error {
	k, err := c.receiver(to)
	switch {
	case err != nil:
		return err
	case c.home.svc.shell.protocol.Load() < storesTimers:
		return ErrNotFinalized
	case msg == nil:
		return fmt.Errorf("durable: send to %s/%s: no message", k.kind, k.id)
	case c.home.rep.unconfirmed()+len(c.sends) >= maxPending:
		c.fault = ErrFull
		return ErrFull
	}
	data, err := proto.Marshal(msg)
	if err != nil {
		return fmt.Errorf("durable: send: %w", err)
	}
	c.sends = append(c.sends, &durablepb.Send{
		Number: c.home.nextSendNumber(), Kind: k.kind, Id: k.id, Since: time.Now().UnixNano(),
		Type: string(msg.ProtoReflect().Descriptor().FullName()), Data: data,
	})
	return nil
}

// receiver reads a ref. Who is no durable entity has no kind here, and the text of its ref
// as the id.
func (c *Context) receiver(to actor.Addressable) (key, error) {
	if to == nil || to.PID() == nil {
		return key{}, errors.New("durable: send: to the zero Ref")
	}
	pid, sys := to.PID(), c.System()
	volatile := key{id: withCluster(actor.RefOf[any](sys, pid).String(), "")}
	if actor.IsTunnelAddress(pid.Address) {
		return key{}, errors.New("durable: send: only its gateway reaches an actor of a client: publish to a topic instead")
	}
	if pid.Address != actor.EntityAddress {
		return volatile, nil
	}
	kind, id, _ := strings.Cut(pid.Id, "/")
	if !router.ValidID(id) {
		return key{}, ErrBadID
	}
	if c.home.svc.kinds[kind] != nil {
		return key{kind, id}, nil
	}
	if _, known := sys.Proto().ProcessRegistry.Get(pid); !known || !validKind(kind) {
		return key{}, errNoKind(kind)
	}
	return volatile, nil
}

func errNoKind(kind string) error {
	return fmt.Errorf("durable: no kind %q on this node: give it to Host or Proxy, in a test to Run or Kit.Host", kind)
}

// nextSendNumber draws the number of a send: above all that the shard has used, and, if its state
// is from a backup, above what it may have used since. Hence the clock.
func (h *home) nextSendNumber() uint64 {
	without, last := h.svc.cfg.without, h.rep.lastSent()
	if without.counter {
		last = 0
	}
	if !without.clock && !without.counter {
		last = max(last, uint64(time.Now().UnixMicro()))
	}
	h.lastSendNumber = max(h.lastSendNumber, last) + 1
	return h.lastSendNumber
}

// outbox has what the entities of a shard have sent and nobody has confirmed.
type outbox struct {
	sent         uint64                    // the highest number
	queues       map[key][]*durablepb.Send // by receiver, in order
	count        int                       // in all queues
	order        []uint64                  // the numbers for durable entities, confirmed ones too; the first is not confirmed
	confirmed    map[uint64]struct{}       // those of order that are confirmed
	newReceivers []key                     // receivers with sends that the home has not seen yet
	tracking     bool                      // a home runs, and takes newReceivers
}

func newOutbox() outbox {
	return outbox{queues: map[key][]*durablepb.Send{}, confirmed: map[uint64]struct{}{}}
}

func (o *outbox) add(s *durablepb.Send) {
	k := key{s.GetKind(), s.GetId()}
	o.sent = max(o.sent, s.GetNumber())
	o.queues[k] = append(o.queues[k], s)
	o.count++
	if k.durable() {
		o.order = append(o.order, s.GetNumber())
	}
	if o.tracking {
		o.newReceivers = append(o.newReceivers, k)
	}
}

// confirm forgets what a receiver has taken, up to a number.
func (o *outbox) confirm(k key, number uint64) (freed int) {
	line := o.queues[k]
	for len(line) > 0 && line[0].GetNumber() <= number {
		if k.durable() {
			o.confirmed[line[0].GetNumber()] = struct{}{}
		}
		o.count--
		freed += sendSize(line[0])
		line[0] = nil
		line = line[1:]
	}
	if o.queues[k] = line; len(line) == 0 {
		delete(o.queues, k)
	}
	for len(o.order) > 0 && o.forget(o.order[0]) {
		o.order = o.order[1:]
	}
	if 2*len(o.confirmed) > len(o.order) { // the first may wait for days
		o.order = slices.DeleteFunc(o.order, o.forget)
	}
	return freed
}

// forget removes a number from confirmed, and reports whether it was there.
func (o *outbox) forget(number uint64) bool {
	_, ok := o.confirmed[number]
	delete(o.confirmed, number)
	return ok
}

// lowWatermark is the lowest unconfirmed number among the sends to durable entities. Other receivers do not
// count: one that stays away must not make shards remember more numbers.
func (o *outbox) lowWatermark() uint64 {
	if len(o.order) == 0 {
		return o.sent + 1
	}
	return o.order[0]
}

func sendSize(s *durablepb.Send) int {
	return len(s.GetKind()) + len(s.GetId()) + len(s.GetType()) + len(s.GetData()) + timerCost
}

// inbound is what a shard remembers of what another one has sent it.
type inbound struct {
	low         uint64         // everything below it was taken, or was for others
	last        map[key]uint64 // by receiver: the last number that was taken, if not below low
	sizeAtPrune int            // len(last) after the last pruning
}

// take notes a number. It cleans early, since there is an inbound for each pair of shards.
func (in *inbound) take(k key, t *durablepb.Taken) {
	in.last[k] = max(in.last[k], t.GetNumber())
	if in.low = max(in.low, t.GetLow()); len(in.last) < 2*in.sizeAtPrune+4 {
		return
	}
	kept := map[key]uint64{}    // a map that was large once stays slow to walk
	for k, n := range in.last { // order: each is for itself
		if n >= in.low {
			kept[k] = n
		}
	}
	in.last, in.sizeAtPrune = kept, len(kept)
}

// applySends applies what an entity has sent and taken. Callers hold the lock.
func (r *replica) applySends(k key, ch *durablepb.Change) {
	for _, s := range ch.GetSends() {
		r.out.add(s)
		r.bytes += sendSize(s)
	}
	if t := ch.GetTaken(); t != nil {
		if r.in[t.GetShard()] == nil {
			r.in[t.GetShard()] = &inbound{last: map[key]uint64{}}
		}
		r.in[t.GetShard()].take(k, t)
	}
}

// snapshotSends is the part of a snapshot that tells what was sent and taken. Callers hold the lock.
func (r *replica) snapshotSends() *durablepb.Shard {
	out := &durablepb.Shard{Sent: r.out.sent}
	for _, line := range r.out.queues { // order: each receiver has its own
		out.Sends = append(out.Sends, line...)
	}
	for shard, in := range r.in { // order: the same
		m := &durablepb.Received{Shard: shard, Low: in.low}
		for k, n := range in.last {
			m.Last = append(m.Last, &durablepb.Confirmed{Kind: k.kind, Id: k.id, Number: n})
		}
		out.Received = append(out.Received, m)
	}
	return out
}

// restoreSends is the inverse of snapshotSends, for a replica that nobody else has yet.
func (r *replica) restoreSends(in *durablepb.Shard) {
	slices.SortFunc(in.Sends, func(a, b *durablepb.Send) int { return cmp.Compare(a.GetNumber(), b.GetNumber()) })
	for _, s := range in.Sends {
		r.unknown.note(s.GetKind(), s.GetType())
		r.out.add(s)
		r.bytes += sendSize(s)
	}
	r.out.sent = in.GetSent()
	for _, m := range in.GetReceived() {
		from := &inbound{low: m.GetLow(), last: map[key]uint64{}}
		for _, l := range m.GetLast() {
			from.last[key{l.GetKind(), l.GetId()}] = l.GetNumber()
		}
		r.in[m.GetShard()] = from
	}
}

// trackReceivers begins to collect receivers for takeNewReceivers, starting with all that have sends.
func (r *replica) trackReceivers() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.out.tracking, r.out.newReceivers = true, slices.Collect(maps.Keys(r.out.queues))
}

// untrackReceivers stops collecting them.
func (r *replica) untrackReceivers() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.out.tracking, r.out.newReceivers = false, nil
}

// takeNewReceivers returns the receivers that have got sends since the last call.
func (r *replica) takeNewReceivers() []key {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.out.newReceivers
	r.out.newReceivers = nil
	return list
}

// nextSends returns the first messages for a receiver above a number, and the lowest number that
// is not confirmed; left tells whether there are any for it at all.
func (r *replica) nextSends(k key, after uint64) (list []*durablepb.Send, low uint64, left bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	line, size := r.out.queues[k], 0
	for _, s := range line {
		if s.GetNumber() <= after {
			continue
		}
		if size += sendSize(s); len(list) >= packetSends || len(list) > 0 && size > packetSize {
			break
		}
		list = append(list, s)
	}
	return list, r.out.lowWatermark(), len(line) > 0
}

// lastSent is the highest number of a send.
func (r *replica) lastSent() uint64 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.out.sent
}

// unconfirmed returns how many messages of the shard are under way.
func (r *replica) unconfirmed() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.out.count
}

// lastTaken returns the last number of a shard that an entity has taken.
func (r *replica) lastTaken(shard uint32, k key) uint64 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	in := r.in[shard]
	if in == nil {
		return 0
	}
	return max(in.last[k], max(in.low, 1)-1)
}
