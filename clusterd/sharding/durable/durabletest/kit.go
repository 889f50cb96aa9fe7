// Package durabletest tests the behaviors of durable entities without a cluster, in virtual
// time.
//
//	func TestAuction(t *testing.T) {
//		durabletest.Run(t, func(k *durabletest.Kit) {
//			house := Auction.Ref(k.System(), "lot 1")
//			house.Tell(&pb.Bid{Amount: 5})
//			k.Restart()            // what is stored survives
//			k.Advance(time.Minute) // and its timer ends the auction
//			got := actortest.Ask[*pb.Result](k.Kit, house.With(&pb.Get{}))
//			…
//		}, Auction)
//	}
//
// A Kit is an [actortest.Kit]: its Ask, its probes and its rules of time serve here too.
// Answers, states, timers and what entities send each other are as on a node; no cluster,
// no copies and no disk are there. For these take package clustertest. An answer that
// could not travel between nodes fails the ask; its size is not checked. Messages to
// entities are not checked for either, since nodes may have codecs.
package durabletest

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// Kit is a system in which durable entities run. It belongs to the goroutine of the
// function that Run calls.
type Kit struct {
	*actortest.Kit
	alone *entities.Alone
	net   *network
}

// Run calls f in a bubble of virtual time with a system that runs entities of some kinds:
// those that are tested, and those that they send to. For kinds that are not durable call
// Kit.Host. Entities of Kind.Always start before f.
func Run(t *testing.T, f func(k *Kit), kinds ...durable.AnyKind) {
	t.Helper()
	actortest.Run(t, func(k *actortest.Kit) {
		k.Helper()
		net := newNetwork(k.System())
		alone, err := durable.RunAlone(k.System(), kinds...)
		if err != nil {
			k.Fatalf("durabletest: %v", err)
		}
		k.Settle() // else what always runs would race with f
		f(&Kit{k, alone, net})
	})
}

// Host is [actortest.Kit.Host]. An entity that always runs, and could not start without these
// kinds, starts now.
//
// Unlike on a node, these entities have no sharding.Term, and their answers need not be able to
// travel. The asker of one that cannot start does not get sharding.ErrNotStarted. Messages that
// wait when one stops itself do not start it again.
func (k *Kit) Host(kinds ...actor.AnyKind) {
	k.Helper()
	k.Settle()
	k.Kit.Host(kinds...)
	k.alone.RetryStarts()
	k.Settle()
}

// Restart settles, ends all behaviors and goes on with what is stored, as after a crash of
// all nodes. Entities of [Kit.Host] start afresh with their next message. Restart waits up to
// ten seconds for their handlers and Stopped; what they tell entities meanwhile is a dead letter.
// Actors that the test has spawned live on.
func (k *Kit) Restart() {
	k.Helper()
	k.Settle()
	k.alone.Stop()
	k.Settle()
	k.net.crash()
	if err := k.alone.Restart(); err != nil {
		k.Fatalf("durabletest: %v", err)
	}
	k.Settle()
}

// State settles and reads the state of a durable.Stateful; false if it has neither a state nor a timer.
func (k *Kit) State(kind durable.AnyKind, id string, into proto.Message) bool {
	k.Helper()
	k.Settle()
	rec := k.record(kind, id)
	if rec == nil {
		return false
	}
	if err := rec.Read(into); err != nil {
		k.Fatalf("durabletest: state of %s: %v", id, err)
	}
	return true
}

// record returns what is stored of an entity, or nil.
func (k *Kit) record(kind durable.AnyKind, id string) *shardstate.Record {
	return k.alone.State(0).Get(shardstate.Key{Kind: kind.KindName(), ID: id})
}

// Timers settles and returns when the timers of an entity are due, by name.
func (k *Kit) Timers(kind durable.AnyKind, id string) map[string]time.Time {
	k.Settle()
	due := map[string]time.Time{}
	if rec := k.record(kind, id); rec != nil {
		for _, t := range slices.Backward(rec.Timers) { // a due timer hides its successor
			due[t.PublicName()] = time.Unix(0, t.Due)
		}
	}
	return due
}

// Sent is a message of durable.Context.Send.
type Sent struct {
	// Kind and ID name the receiver. If it is not a durable entity, Kind is empty and ID is the text
	// of its ref.
	Kind, ID string
	Message  proto.Message
}

// Sent settles and returns what entities have sent each other by durable.Context.Send so
// far, in order.
func (k *Kit) Sent() (all []Sent) {
	k.Settle()
	for _, s := range k.alone.Sent() {
		all = append(all, Sent(s))
	}
	return all
}
