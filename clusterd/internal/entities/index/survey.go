package index

import (
	"bytes"
	"context"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// condition is something that a shard's primary can confirm about an index. It is the name of a query
// of typed.ShardKind, whose request names the index, and whose result is its confirmation, or empty.
type condition string

const (
	indexDeclared   condition = "index-declared"
	indexUndeclared condition = "index-undeclared"
	indexBuilt      condition = "index-built"
	indexAgreed     condition = "index-agreed" // the primary has the same declaration as the node that asks
)

// surveyTTL is how long a complete survey is used. A deployment may change the answers at any time.
const surveyTTL = time.Second

type surveyID struct {
	index     string
	condition condition
}

// survey asks each shard in turn until it confirms a condition. The shards of a node share one, or the
// number of queries would be the square of theirs.
type survey struct {
	asking    wait.Slots
	confirmed atomic.Int32 // the number of shards
	latest    time.Time    // of those confirmations; asking guards it
}

func (h *Host) answerSurveys() {
	declared := func(_ *typed.Turn, index string) bool { return h.declares(index) }
	h.answer(indexDeclared, declared)
	h.answer(indexAgreed, declared)
	h.answer(indexUndeclared, func(_ *typed.Turn, index string) bool { return !h.declares(index) })
	h.answer(indexBuilt, func(t *typed.Turn, index string) bool { return t.Indexer.Built(index) })
}

func (h *Host) answer(c condition, holds func(t *typed.Turn, index string) bool) {
	h.cfg.Kinds[typed.ShardKind].Add(&typed.Method{Name: string(c), Role: typed.Query, Run: func(t *typed.Turn) *durablepb.Outcome {
		if index := string(t.In.Request); holds(t, index) {
			return typed.OK(h.confirmation(index, c))
		}
		return typed.OK(nil)
	}})
}

func (h *Host) confirmation(index string, c condition) []byte {
	if c == indexAgreed {
		return h.declared[index].declaration
	}
	return []byte{1}
}

func (h *Host) survey(index string, c condition) *survey {
	h.mu.Lock()
	defer h.mu.Unlock()
	id := surveyID{index, c}
	if h.surveys[id] == nil {
		h.surveys[id] = &survey{asking: make(wait.Slots, 1)}
	}
	return h.surveys[id]
}

// awaitAllShards waits until every shard has confirmed a condition, or ctx ends.
func (h *Host) awaitAllShards(ctx context.Context, index string, c condition) {
	s, shards := h.survey(index, c), h.cfg.Shards
	askRemaining := func() bool {
		for shard := int(s.confirmed.Load()); shard < shards; shard = int(s.confirmed.Add(1)) {
			outcome := h.caller.Call(ctx, caller.Request{Kind: typed.ShardKind, ID: typed.ShardEntity(shard, shards), Method: string(c), Data: []byte(index), Query: true})
			if !bytes.Equal(outcome.Result, h.confirmation(index, c)) {
				return false
			}
			s.latest = time.Now()
		}
		return true
	}
	_ = s.asking.Do(ctx, func() error {
		if time.Since(s.latest) > surveyTTL && ctx.Err() == nil {
			s.confirmed.Store(0)
		}
		pollUntil(ctx, askRemaining)
		return nil
	})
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
