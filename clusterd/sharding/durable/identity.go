package durable

import (
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// A store is all data of a cluster. It gets its identity once: an id drawn at
// random, and the first nodes, from which the first replicas of each shard follow.
// A second store must never be formed over data that the first has acknowledged,
// so the nodes agree in two steps:
//
//	held   The coordinator of a view asks all hosts. If none has an identity it
//	       draws one. Each host writes it to its disk and says so.
//	open   All hosts of the view hold it. It is in force, and the shards start.
//
// So before a shard acknowledges anything, every host of that view has the identity
// on its disk. Wherever one of these hosts turns up, no other identity is drawn. A
// later coordinator that finds an identity held goes on with it.
//
// Data belongs to the store's id, not to the cluster's. After a restart of all nodes
// the cluster may be a new one, formed by whichever node came first. Membership need
// not wait for the other nodes: a shard starts when a quorum of its own stored
// configuration is there, and not before. A node whose store has another identity
// than the rest takes no part, and says so.

// storeIdentity is that record. The released schema fixes the name of its message.
type storeIdentity = durablepb.Charter

// bootstrap is this node's part in agreeing on the store's identity.
type bootstrap struct {
	identity    *storeIdentity // on the disk; nil = none
	writing     bool
	givenUp     bool                           // there was one when the node yielded
	answers     map[member.Node]*storeIdentity // of this view's hosts; a nil one = none
	settled     bool                           // all hosts have the open identity
	tooFewHosts bool                           // there are too few hosts for a new store
	warnAt      time.Time                      // when to log that next

	keepsData func(service, id string) error // tells the node of the store
}

// reset starts again in a new view.
func (f *bootstrap) reset() { f.answers, f.settled = map[member.Node]*storeIdentity{}, false }

// bootstrapStep takes the next step towards a common identity. It runs periodically.
func (sh *shell) bootstrapStep(now time.Time) {
	f := &sh.bootstrap
	if !sh.host || f.writing || sh.membership.view == 0 && !f.identity.GetOpen() {
		return
	}
	if f.identity.GetOpen() && sh.machine == nil && sh.status.Fault == nil {
		sh.startShards(now)
	}
	sh.awaitHosts(now)
	coordinator, ok := sh.membership.coordinator()
	if !ok || coordinator.id != sh.self || f.settled || f.answers == nil {
		return
	}
	f.answers[coordinator.node] = f.identity
	if open := f.openIdentity(); open != nil {
		sh.spreadOpenIdentity(now, open)
		return
	}
	all := true
	for _, h := range sh.membership.hosts {
		if _, ok := f.answers[h.node]; !ok {
			sh.sendControl(h.node, &durablepb.Packet{Body: &durablepb.Packet_Census{Census: &durablepb.Census{}}})
			all = false
		}
	}
	if all {
		sh.agreeIdentity(now)
	}
}

// How long there may be too few hosts before that is logged, and how often.
const (
	firstHostsWarning    = 2 * time.Second
	hostsWarningInterval = time.Minute
)

// awaitHosts tells, on every host, that others must come before there is a store.
func (sh *shell) awaitHosts(now time.Time) {
	f, n, want := &sh.bootstrap, len(sh.membership.hosts), sh.svc.cfg.Expect
	if f.identity == nil && !slices.Contains(sh.membership.ids(), sh.self) {
		return // it is not let in yet, and there may be a store
	}
	short := f.identity == nil && n < want
	if !short && !f.tooFewHosts {
		return
	}
	why := ""
	if short {
		why = fmt.Sprintf("there are %d of the %d nodes that form a new store: start the others", n, want)
	}
	sh.setStatus(func(s *Status) { s.Waiting = why })
	switch {
	case !f.tooFewHosts || f.warnAt.IsZero():
		f.warnAt = now.Add(firstHostsWarning)
	case short && !now.Before(f.warnAt):
		sh.svc.log.Warn("durable entities wait", "why", why)
		f.warnAt = now.Add(hostsWarningInterval)
	}
	f.tooFewHosts = short
}

// openIdentity is the open identity that most hosts have, the one with the lowest id of
// several; nil if none is known.
func (f *bootstrap) openIdentity() *storeIdentity {
	count := map[uint64]int{}
	var best *storeIdentity
	for _, ch := range f.answers { // order: only counted
		if ch.GetOpen() {
			count[ch.GetId()]++
		}
	}
	for _, ch := range f.answers { // order: the best is the same in any
		if !ch.GetOpen() {
			continue
		}
		if d := count[ch.GetId()] - count[best.GetId()]; best == nil || d > 0 || d == 0 && ch.GetId() < best.GetId() {
			best = ch
		}
	}
	return best
}

// spreadOpenIdentity sends the open identity to the hosts that lack it.
func (sh *shell) spreadOpenIdentity(now time.Time, open *storeIdentity) {
	f := &sh.bootstrap
	f.settled = true
	for _, h := range sh.membership.hosts {
		if has := f.answers[h.node]; has.GetOpen() && has.GetId() == open.GetId() {
			continue
		}
		f.settled = false
		if h.id == sh.self {
			sh.acceptIdentity(now, h.node, open)
		} else {
			sh.sendControl(h.node, &durablepb.Packet{Body: &durablepb.Packet_Charter{Charter: open}})
		}
	}
}

// agreeIdentity draws an identity, or goes on with one that is held.
func (sh *shell) agreeIdentity(now time.Time) {
	f := &sh.bootstrap
	var best *storeIdentity
	for _, ch := range f.answers { // order: the newest is the same in any
		if ch != nil && (best == nil || ch.GetView() > best.GetView() || ch.GetView() == best.GetView() && ch.GetId() > best.GetId()) {
			best = ch
		}
	}
	if best == nil {
		if best = sh.newIdentity(); best == nil {
			return
		}
	}
	all := true
	for _, h := range sh.membership.hosts {
		if f.answers[h.node].GetId() == best.GetId() {
			continue
		}
		all = false
		if h.id == sh.self {
			sh.acceptIdentity(now, h.node, best)
		} else {
			sh.sendControl(h.node, &durablepb.Packet{Body: &durablepb.Packet_Charter{Charter: best}})
		}
	}
	if all {
		open := proto.CloneOf(best)
		open.Open = true
		self, _ := sh.membership.coordinator()
		sh.acceptIdentity(now, self.node, open)
	}
}

// newIdentity makes an identity, if there are hosts enough.
func (sh *shell) newIdentity() *storeIdentity {
	cfg := sh.svc.cfg
	if len(sh.membership.hosts) < cfg.Expect {
		return nil
	}
	ch := &storeIdentity{Id: randomID(), View: sh.membership.view, Shards: uint32(cfg.Shards), Replicas: uint32(cfg.Replicas)}
	ch.CreatedMs = uint64(time.Now().UnixMilli())
	for _, h := range sh.membership.hosts {
		ch.Nodes = append(ch.Nodes, h.id)
	}
	slices.Sort(ch.Nodes)
	return ch
}

// handleIdentityReply takes a host's answer about the identity that it has. One from another view than ours
// might be from before another coordinator gave it an identity.
func (sh *shell) handleIdentityReply(from member.Node, view uint64, answer *durablepb.Census) {
	if f := &sh.bootstrap; f.answers != nil && view == sh.membership.view {
		f.answers[from] = answer.GetCharter()
		sh.planner.maxReportedOrder = max(sh.planner.maxReportedOrder, answer.GetOrder())
		for _, id := range answer.GetDeparted() {
			sh.planner.departed[id] = true
		}
		sh.nextPeriodic = time.Time{}
	}
}

// acceptIdentity takes an identity to hold, or the one that is in force.
func (sh *shell) acceptIdentity(now time.Time, from member.Node, ch *storeIdentity) {
	f := &sh.bootstrap
	have := f.identity
	same := have.GetId() == ch.GetId()
	switch {
	case f.writing || ch.GetId() == 0 || !sh.host:
		return
	case have.GetOpen() && ch.GetOpen() && !same:
		sh.becomeForeign(from)
		return
	case have.GetOpen() || same && !ch.GetOpen():
		sh.replyIdentity(from)
		return
	case int(ch.GetShards()) != sh.svc.cfg.Shards:
		sh.setStatus(func(s *Status) {
			s.Waiting = fmt.Sprintf("the cluster's store has %d shards, Config.Shards here is %d", ch.GetShards(), sh.svc.cfg.Shards)
		})
		return
	}
	f.writing = true
	sh.disk.put(job{ops: []store.Op{store.Put(keyIdentity, storeformat.Marshal(keyIdentity, ch))}, sync: true, done: func() {
		sh.put(identityWritten{func() {
			f.writing, f.identity = false, ch
			sh.replyIdentity(from)
			sh.nextPeriodic = now
		}})
	}})
}

// replyIdentity answers the coordinator, which plans once all hosts have. An identity that is
// given up counts for nothing: see broadcastForeign.
func (sh *shell) replyIdentity(to member.Node) {
	if sh.dropIfGivenUp() || to.Address == sh.svc.address { // bootstrapStep looks at its own
		return
	}
	answer := &durablepb.Census{Charter: sh.bootstrap.identity, Order: sh.planner.seenOrder, Departed: sh.departed()}
	sh.sendControl(to, &durablepb.Packet{Body: &durablepb.Packet_Answer{Answer: answer}})
}

// GivenUp gives up the store that is here now, but none that this node gets afterwards.
func (s *service) GivenUp(keepsData func(service, id string) error) {
	s.shell.put(dataGivenUp{keepsData})
}

// stopReplica records a call of GivenUp. It also gives up an identity that is only held, which may be
// open on other nodes.
func (f *bootstrap) giveUp(in dataGivenUp) {
	if f.givenUp = f.identity != nil || f.writing; !f.givenUp {
		f.keepsData = in.keepsData
	}
}

// dropIfGivenUp takes this node's store out if an operator has given up its data.
func (sh *shell) dropIfGivenUp() bool {
	if !sh.bootstrap.givenUp {
		return false
	}
	if sh.status.Fault != ErrForeignStore {
		sh.becomeForeign(member.Node{Address: sh.svc.address})
	}
	return true
}

// becomeForeign takes this node's store out: it belongs to other data.
func (sh *shell) becomeForeign(by member.Node) {
	if sh.status.Fault == nil {
		sh.svc.log.Error("the store here belongs to other data than the cluster's: nothing of it is used", "by", by.Address)
	}
	sh.setStatus(func(s *Status) { s.Fault, s.Founded = ErrForeignStore, false })
	sh.stopShards()
	sh.forgetRows(0)
	sh.mu.Lock()
	clear(sh.plannedPrimaries)
	sh.mu.Unlock()
	sh.broadcastForeign()
	sh.membership.hosts = slices.DeleteFunc(sh.membership.hosts, func(h host) bool { return h.id == sh.self })
}

// broadcastForeign tells all members that this node is no host. It is repeated for those who start
// later, or missed it, or know this node by a former UID.
func (sh *shell) broadcastForeign() {
	for _, m := range sh.membership.members {
		sh.sendControl(m, &durablepb.Packet{Body: &durablepb.Packet_Foreign{Foreign: &durablepb.Foreign{}}})
	}
}

// stopShards ends this node's part in all shards until its next start, which reads the store
// again.
func (sh *shell) stopShards() {
	for shard := range sh.locals {
		l := &sh.locals[shard]
		sh.endRun(shard)
		sh.ends[shard].Store(0)
		l.replica.Store(nil)
		l.role, l.incoming = multiraft.RoleChange{}, nil
	}
	clear(sh.lead)
	clear(sh.unhealthy)
	sh.machine = nil
}

// startShards starts the shards.
func (sh *shell) startShards(now time.Time) {
	ch := sh.bootstrap.identity
	if err := sh.openMachine(now, ch); err != nil {
		sh.svc.log.Error("the shards cannot start", "error", err)
		sh.setStatus(func(s *Status) { s.Fault = err })
		sh.machine = nil
		return
	}
	_ = sh.bootstrap.keepsData(serviceName, formatID(ch.GetId())) // else the node has stopped
	sh.setStatus(func(s *Status) { s.Store, s.Founded, s.Waiting = ch.GetId(), true, "" })
	sh.svc.log.Info("durable shards are at work", "store", formatID(ch.GetId()), "id", formatID(sh.self))
}

// firstMembers are the first replicas of a shard, the first primary first: a run of
// the identity's nodes that begins one further with each shard, so that both are
// spread evenly. It must never change, since nodes that start later compute it too.
func firstMembers(ch *storeIdentity, shard int) []uint64 {
	n := len(ch.GetNodes())
	list := make([]uint64, 0, ch.GetReplicas())
	for k := range min(n, int(ch.GetReplicas())) {
		list = append(list, ch.GetNodes()[(shard+k)%n])
	}
	return list
}

// groupID identifies a shard's group. It is a short form of the store's id.
func groupID(ch *storeIdentity) uint64 {
	const bits = 1<<40 - 1
	return ch.GetId()&bits | 1
}
