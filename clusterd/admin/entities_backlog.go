package admin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// backlogOf returns the stuck handlers, deepest queues and parked sends of a node. Its cost does not
// depend on the number of entities.
func backlogOf(n *clusterd.Node) (b inspect.Backlog) {
	if r := router.Of(n.System()); r != nil {
		b.Merge(r.Backlog())
	}
	if rt := entities.Of(n.System()); rt != nil {
		b.Merge(rt.Backlog())
	}
	return b
}

// overdueOf returns the overdue work of a node.
func overdueOf(n *clusterd.Node) inspect.Overdue {
	if rt := entities.Of(n.System()); rt != nil {
		return rt.Overdue()
	}
	return inspect.Overdue{}
}

const (
	// deepQueue is the length from which a queue is a problem. A typed entity's holds at most 8192 calls.
	deepQueue = 5000
	// maxNamed is the number of entities that one problem describes.
	maxNamed = 3
)

// entityFindings reports stuck handlers, and the deep queues of other entities. It names kinds and shards,
// because findings need no token.
func entityFindings(n *clusterd.Node) (all []health.Finding) {
	b := backlogOf(n)
	if b.StuckCount > 0 {
		all = append(all, stuckFinding(b))
	}
	var deep []string
	for _, q := range b.Queues {
		if q.Messages >= deepQueue && !slices.ContainsFunc(b.Stuck, func(h inspect.Handler) bool { return h.Ref == q.Ref }) {
			deep = append(deep, fmt.Sprintf("%d messages are waiting for %s", q.Messages, describeReceiver(q)))
		}
	}
	if len(deep) > 0 {
		all = append(all, health.Finding{
			Condition: health.QueueDeep, Text: nameSome(deep, len(deep)),
			Remedy: "run pandoctl hot to see the entities; make the handler faster, spread the work over more entities, or slow the senders down with Ask or MaxQueue",
		})
	}
	return all
}

func describeReceiver(q inspect.Queue) string {
	if q.Shard != nil {
		return fmt.Sprintf("shard %d", *q.Shard)
	}
	return "an entity of the kind " + q.Kind
}

func stuckFinding(b inspect.Backlog) health.Finding {
	var texts []string
	for _, h := range b.Stuck {
		texts = append(texts, h.DescribeAs("an entity of the kind "+h.Kind))
	}
	remedy := "run pandoctl stuck to see the entity and what its handler waits for"
	if slices.ContainsFunc(b.Stuck, func(h inspect.Handler) bool { return shardstate.IsTyped(h.Kind) }) {
		remedy += "; by default a typed entity continues after the handler's deadline, but timers, sends and tasks are retried, also after a restart: " +
			"fix the cause, or look at pandoctl entity KIND ID and use pandoctl cancel, replace-state or delete"
	}
	remedy += "; if a call cannot return, restart the node gracefully"
	if i := slices.IndexFunc(b.Stuck, func(h inspect.Handler) bool { return h.Shard != nil }); i >= 0 {
		remedy += fmt.Sprintf("; meanwhile, pandoctl move %d ADDRESS frees the shard's other entities", *b.Stuck[i].Shard)
	}
	return health.Finding{Condition: health.HandlerStuck, Text: nameSome(texts, b.StuckCount), Remedy: remedy}
}

func nameSome(texts []string, total int) string {
	if total > maxNamed {
		return fmt.Sprintf("%s; and %d more", strings.Join(texts[:maxNamed], "; "), total-maxNamed)
	}
	return strings.Join(texts, "; ")
}
