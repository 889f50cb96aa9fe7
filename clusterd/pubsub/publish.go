package pubsub

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"net/url"
	"strings"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topicname"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
)

// Relay implements topics.Mediator.
func (h *mediator) Relay(name string, msg any) error {
	if err := topicname.Check(name, ""); err != nil {
		return err
	}
	if err := h.publish(name, topics.Relayed(h.sys, msg), h.fanOut.post); errors.Is(err, actor.ErrNotPortable) {
		return err
	}
	return nil // a full queue has made its own dead letter
}

// dispatch starts a delivery on this node. It is [fanOut.submit] or [fanOut.post].
type dispatch func(topic string, d delivery)

// publish sends a message to the subscribers that get every one, and to one member of each group. Its errors
// are those of [Topic.Publish].
func (h *mediator) publish(name string, m any, local dispatch) (err error) {
	running := h.handOvers.publishing.Load()
	running.Add(1)
	defer running.Add(-1)
	joining := h.joining() // first, or the targets could be those of a node that is still joining
	all, groups := h.targets(name)
	p := publication{topic: name, message: m}
	if joining {
		p.at = time.Now() // before a subscriber can have it
	}
	if !joining && len(all.nodes) > 0 {
		err = h.broadcast(all.nodes, m)
	} else if joining || mayBeTooLarge(m) {
		err = h.checkMessage(m)
	}
	if errors.Is(err, actor.ErrNotPortable) {
		return err
	}
	if len(all.local) > 0 {
		local(name, delivery{message: m, mark: all.mark})
	}
	if joining {
		return h.publishJoining(p, groups, local)
	}
	return cmp.Or(err, h.sendToGroups(groups, name, m, local))
}

// targets returns the recipients of every message of a topic, and the names of its groups.
func (h *mediator) targets(name string) (all recipients, groups []string) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	t := h.topics[name]
	if t == nil {
		return all, nil
	}
	if t.groups[""] != nil {
		if all = *t.recipients(name); len(t.groups) == 1 { // the usual case, in which the loop would only cost time
			return all, nil
		}
	}
	for group := range t.groups {
		if group != "" {
			groups = append(groups, group)
		}
	}
	return all, groups
}

// sendToGroups sends a message to one member of each group.
func (h *mediator) sendToGroups(groups []string, name string, m any, local dispatch) (err error) {
	if len(groups) == 0 {
		return nil
	}
	staying := h.staying()
	for _, group := range groups {
		if to := h.pickPreferring("0", group, name, staying); isMediator(to) {
			err = cmp.Or(err, h.send(to, m))
		} else {
			local(name, delivery{message: m, group: group, mayForward: true})
		}
	}
	return err
}

func isMediator(pid *pa.PID) bool { return strings.HasPrefix(pid.GetId(), prefix) }

// pickPreferring picks on a leaving node only if there is no other: it may end before the message arrives.
func (h *mediator) pickPreferring(hops, group, name string, staying map[string]bool) *pa.PID {
	if who := h.pick(hops, group, name, staying); who != nil {
		return who
	}
	return h.pick(hops, group, name, h.reachable())
}

// pick returns where to send for one member of a group, each as likely as the others, here or on a
// node that is reachable. A nil map means here only. It returns nil if there is no such member.
func (h *mediator) pick(hops, group, name string, reachable map[string]bool) *pa.PID {
	h.mu.RLock()
	defer h.mu.RUnlock()
	t := h.topics[name]
	if t == nil || t.groups[group] == nil {
		return nil
	}
	g := t.groups[group]
	node, total := "", g.local.Len()
	for address, n := range g.remote { // order: weighted reservoir sampling is fair in any
		if reachable == nil {
			break
		}
		if reachable[address] {
			total += n
			if rand.IntN(total) < n {
				node = address
			}
		}
	}
	if node != "" {
		return mediatorPID(node, hops, group, name)
	}
	_, who, _ := g.local.GetAt(rand.IntN(max(g.local.Len(), 1)))
	return who
}

// receive queues a message that another node passed on.
func (h *mediator) receive(to *pa.PID, msg any) {
	hops, rest, _ := strings.Cut(strings.TrimPrefix(to.Id, prefix), "/")
	escaped, name, _ := strings.Cut(rest, "/")
	name = strings.TrimSuffix(name, "/")
	group, err := url.PathUnescape(escaped)
	if err != nil {
		return
	}
	d := delivery{message: msg, group: group, mayForward: hops == "0"}
	if group == "" {
		d.mark = parseMark(hops)
		h.marks.observe(d.mark)
	}
	h.fanOut.post(name, d)
}

// deliver puts a message into the mailboxes of this node's subscribers.
func (h *mediator) deliver(name string, d delivery) {
	p := payload{size: d.size, mark: d.mark}
	p.message, p.header = topics.Unwrap(d.message)
	if d.group != "" {
		h.deliverToGroup(name, d, &p)
		return
	}
	h.mu.RLock()
	var here recipients
	if t := h.topics[name]; t != nil && t.groups[""] != nil {
		here = *t.recipients(name)
	}
	h.mu.RUnlock()
	if len(here.local) >= minSampled {
		here.sampler.begin(&p)
		defer here.sampler.end(&p)
	}
	for i, who := range here.local {
		h.tell(who, here.locals[i], name, &p)
	}
}

// deliverToGroup picks a member on this node. If none is left, the message goes to another node, once.
func (h *mediator) deliverToGroup(name string, d delivery, p *payload) {
	who := h.pick("1", d.group, name, nil)
	if who == nil && d.mayForward {
		who = h.pickPreferring("1", d.group, name, h.staying())
	}
	switch {
	case who == nil:
		h.deadLetter(name, d.message, actor.ErrNoActor)
	case isMediator(who):
		h.sys.Proto().Root.Send(who, topics.Relayed(h.sys, d.message))
	default:
		if l, ok := h.localOf(name, d.group, who); ok || !strings.HasPrefix(who.Id, outletPrefix) {
			h.tell(who, l, name, p)
		} else { // the outlet has just closed
			h.deliverToGroup(name, d, p)
		}
	}
}

// localOf returns a local member of a group, or false if it has left.
func (h *mediator) localOf(name, group string, who *pa.PID) (l local, ok bool) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if t := h.topics[name]; t != nil && t.groups[group] != nil {
		l, ok = t.groups[group].locals[who.Id]
	}
	return l, ok
}

func (h *mediator) deadLetter(name string, msg any, reason error) {
	h.sys.ServiceHandle().DeadLetter(&pa.PID{Address: h.sys.Address(), Id: prefix + name}, nil, pa.UnwrapEnvelopeMessage(msg), reason)
}
