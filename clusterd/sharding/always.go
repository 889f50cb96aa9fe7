package sharding

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/seedjoin/member"
)

// Always keeps the entities with the given ids running. Each is started on one node without waiting
// for a message, and is started again after it moves, crashes or stops. The first restarts are
// immediate; later ones back off to at most ten seconds. These entities are never passivated. Ids
// like those from [Numbered] are spread evenly across the nodes. A kind may have up to 1000 such
// entities.
//
// Started must return, or the entity cannot move, so run long-lived loops with [actor.Go]. The
// loop's context is also canceled when the node briefly loses its lease. Started is not called
// again in that case, so restart the loop when its result arrives. After a move, stop or failure,
// the next instance waits up to five seconds for the loop to return.
//
// If nodes list different ids, the list of the entity's hosting node applies. An entity that was
// removed from the list still survives a move if the kind uses [Remember] or the entity has [Mover]
// state. With [OnRole], nothing runs while no member has the role.
//
// In a split brain, such as after [clusterd.Node.Recover] while the other members are alive, each
// cluster runs its own instance. Use a durable kind if the entity must stay unique even then, and
// fence external writes as described at [Term].
func Always(ids ...string) Option {
	return option(func(h *kindOptions) { h.Always = append(h.Always, ids...) })
}

// Numbered returns the ids "0" to "n-1" for use with [Always]. The n entities are balanced so that
// each node is within one of its fair share. If n is greater than 1, the kind is placed separately:
// it is colocated only with kinds that have the same hosts and the same n.
func Numbered(n int) []string { return placement.Numbered(n) }

// SingletonID is the id of the one entity of [Singleton].
const SingletonID = "singleton"

// Singleton is like [Host], but keeps one entity of the kind running in the cluster. Address it
// with Ref(node, k, SingletonID); any other id starts an additional entity. Because all singletons
// have the same id, those with the same hosts run on the same node. To spread them, use [Always]
// with distinct ids.
func Singleton[M any](k actor.Kind[M], opts ...Option) clusterd.Service {
	return Host(k, append(slices.Clip(opts), Always(SingletonID))...)
}

// Term returns a string that identifies the current placement of an entity. Within one cluster, the
// term increases each time the entity changes nodes, even across a full cluster restart. c is the
// context that is passed to the behavior, in this package or in package durable. The result is ""
// if c does not belong to an entity.
//
// Terms depend on the clock of the node that formed the cluster, or that created or restored the
// durable data. The terms of durable and in-memory kinds are not comparable.
//
// Do not use a term as a fencing token. In a split brain the younger cluster has the higher terms,
// but the older one may survive the merge, and a database that rejects lower terms would then lock
// it out. Let the database issue the token instead. In Started, increment the token and load the
// state in one transaction. Make each write conditional on the token, and return an error if a
// write is rejected, so that the entity restarts and takes a new token. docs/building-blocks/in-memory-entities.md has an
// example.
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
