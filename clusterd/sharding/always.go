package sharding

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/internal/placement"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// Always keeps entities of the kind running: each is started without a message, once in
// the cluster, and again after it has moved, crashed or stopped. The first retries are immediate;
// later ones back off up to ten seconds. These entities are never passivated. Ids like those of
// [Numbered] are spread evenly over the nodes. A kind has at most 1000 of them.
//
// Started must return, or the entity cannot move: give a loop to [actor.Go]. Its context also
// ends when the node loses its lease for a moment, and Started is not called again then. So
// begin the loop anew when its result comes. After a move, a stop or a failure, the next run waits
// up to five seconds for the loop to return.
//
// Where the lists of nodes differ, that of the entity's home counts. An id that was taken off the
// list still runs on after a move with [Remember] or a [Mover]'s state. With [OnRole] nothing runs
// while no member has the role.
//
// Two clusters, as after [clusterd.Node.Recover] while the others live, each run the entity. Use a
// durable kind if it must be unique even then, and fence outside writes as described at [Term].
func Always(ids ...string) Option {
	return option(func(h *kindOptions) { h.Always = append(h.Always, ids...) })
}

// Numbered returns the ids "0" to "n-1", for [Always]: n daemons, of which each node
// runs its share to within one. With n above 1 the kind is placed by itself: it shares
// homes only with kinds that have the same hosts and the same n.
func Numbered(n int) []string { return placement.Numbered(n) }

// SingletonID is the id of the one entity of [Singleton].
const SingletonID = "singleton"

// Singleton is [Host] for a kind of which one entity always runs in the cluster. Its ref
// is Ref(node, k, SingletonID): another id would be another entity, beside it. Singletons with
// the same hosts run on one node, as they have one id; [Always] with other ids spreads them.
func Singleton[M any](k actor.Kind[M], opts ...Option) clusterd.Service {
	return Host(k, append(slices.Clip(opts), Always(SingletonID))...)
}

// Term returns a string that identifies an entity's current home. Within one cluster it grows with
// each new home, also across a restart of the whole cluster. c is the context that the behavior
// gets, in this package or in package durable; the result is "" if it is not that of an entity.
//
// Terms depend on the clock of the node that formed the cluster, or that created or restored the
// durable data. Those of durable and other kinds cannot be compared.
//
// Do not use a term as a fencing token. Of two clusters the younger has the higher terms, and the
// older may survive their merge: a database that refuses lower terms then locks it out. Let the
// database issue the token instead. Increment it and load the state in one step in Started, make
// each write conditional on it, and return an error if a write is refused, so that the entity
// restarts and takes a new token. docs/entities.md has an example.
func Term(c interface{ Context() context.Context }) string { return router.Term(c.Context()) }

// numberedKey begins the key of a node's metadata that tells how many numbered entities
// of a kind always run.
const numberedKey = "numbered."

// countNumbered returns how many of the ids are numbered ones, from the first on.
func countNumbered(ids []string) int {
	n := 0
	for slices.Contains(ids, strconv.Itoa(n)) {
		n++
	}
	return n
}

// numberedCounts reads these counts from a member's metadata, by kind.
func numberedCounts(info member.Info) map[string]int {
	var by map[string]int
	for _, p := range info.Meta {
		kind, ok := strings.CutPrefix(p.Key, numberedKey)
		if n, err := strconv.Atoi(p.Value); ok && err == nil {
			if by == nil {
				by = map[string]int{}
			}
			by[kind] = n
		}
	}
	return by
}
