package entities

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// indexCondition is something that a shard's primary can confirm about an index. It is the name of a query
// of typed.ShardKind, whose request names the index, and whose result is empty unless the condition holds.
type indexCondition string

const (
	indexDeclared   indexCondition = "index-declared"
	indexUndeclared indexCondition = "index-undeclared"
	indexBuilt      indexCondition = "index-built"
)

// backfillShards is the number of a node's shards that visit entities concurrently.
const backfillShards = 4

// indexHost is what the indexers of all shards of a node share. It is safe for concurrent use.
type indexHost struct {
	rt       *Runtime
	declared map[string]string // the listed kind of each of the program's indexes
	slots    slotPool          // see backfillShards

	mu      sync.Mutex
	surveys map[surveyID]*survey
}

type surveyID struct {
	index     string
	condition indexCondition
}

// survey asks each shard in turn until it confirms a condition. The shards of a node share one, or the
// number of queries would be the square of theirs.
type survey struct {
	asking    slotPool
	confirmed atomic.Int32 // the number of shards
}

func newIndexHost(rt *Runtime) *indexHost {
	h := &indexHost{rt: rt, declared: map[string]string{}, slots: make(slotPool, backfillShards), surveys: map[surveyID]*survey{}}
	for _, k := range rt.host.Kinds { // order: into a map
		for _, x := range k.Indexes {
			h.declared[x.Groups] = k.Name
		}
	}
	h.answer(indexDeclared, func(_ *typed.Turn, index string) bool { return h.declared[index] != "" })
	h.answer(indexUndeclared, func(_ *typed.Turn, index string) bool { return h.declared[index] == "" })
	h.answer(indexBuilt, func(t *typed.Turn, index string) bool { return t.Indexer.Built(index) })
	return h
}

func (h *indexHost) answer(c indexCondition, holds func(t *typed.Turn, index string) bool) {
	h.rt.host.Kinds[typed.ShardKind].Add(&typed.Method{Name: string(c), Role: typed.Query, Run: func(t *typed.Turn) *durablepb.Outcome {
		if holds(t, string(t.In.Request)) {
			return typed.OK([]byte{1})
		}
		return typed.OK(nil)
	}})
}

func (h *indexHost) survey(index string, c indexCondition) *survey {
	h.mu.Lock()
	defer h.mu.Unlock()
	id := surveyID{index, c}
	if h.surveys[id] == nil {
		h.surveys[id] = &survey{asking: make(slotPool, 1)}
	}
	return h.surveys[id]
}

// awaitAllShards waits until every shard has confirmed a condition. It returns false if ctx ends first.
func (h *indexHost) awaitAllShards(ctx context.Context, index string, c indexCondition) bool {
	s, shards := h.survey(index, c), h.rt.cfg.Shards
	return s.asking.do(ctx, func() error {
		pollUntil(ctx, func() bool {
			for shard := int(s.confirmed.Load()); shard < shards; shard = int(s.confirmed.Add(1)) {
				request := typed.Request{Kind: typed.ShardKind, ID: typed.ShardEntity(shard, shards), Method: string(c), Data: []byte(index), Query: true}
				if len(h.rt.caller.Call(ctx, request).Result) == 0 {
					return false
				}
			}
			return true
		})
		return ctx.Err()
	}) == nil
}

// pollUntil calls done with growing pauses until it returns true. It returns false if ctx ends first.
func pollUntil(ctx context.Context, done func() bool) bool {
	for pause := 2 * time.Millisecond; !done(); pause = min(2*pause, retryDelay) {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return false
		}
	}
	return true
}
