// Package valuescan searches the stored values of one type, such as the items of a map or the pending
// requests of a method, in all shards. The primaries only return pages of encoded values, so they need not
// run the program that searches.
package valuescan

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Query is the method of typed.ShardKind that calls [Shard.Read].
const Query = "values"

const (
	concurrency = 8 // shards that are read at a time
	pageTimeout = 10 * time.Second
)

// Scan looks for a value that fails a check. It is not safe for concurrent use.
type Scan struct {
	caller  *caller.Caller
	subject *shape.Subject
	check   func(*durablepb.StoredValue) error

	shards  []progress
	failure *Failure // of the latest run
}

type progress struct {
	cursor *durablepb.ValueCursor
	done   bool
}

// Failure is a value that has failed the check.
type Failure struct {
	ID  string // of its entity
	Err error

	shard int
}

// New returns a scan of a subject's values. check is called concurrently.
func New(via *caller.Caller, shards int, subject *shape.Subject, check func(*durablepb.StoredValue) error) *Scan {
	return &Scan{caller: via, subject: subject, check: check, shards: make([]progress, shards)}
}

// Run returns a failure, or reports whether all values have passed. If some shards are unavailable, it does
// neither, and the next run continues with them.
//
// While the page with a failure still has one, a run reads only that page. Afterwards the scan starts over,
// because the writer of that value may have written others.
func (s *Scan) Run(ctx context.Context) (failure *Failure, passed bool) {
	if s.failure != nil {
		failure, available := s.checkPage(ctx, s.failure.shard)
		if failure != nil {
			s.failure = failure
		}
		if failure != nil || !available {
			return s.failure, false
		}
		clear(s.shards)
	}
	s.failure, passed = s.checkShards(ctx)
	return s.failure, passed
}

// checkShards loses a worker to each unavailable shard, so it waits for about one timeout at most.
func (s *Scan) checkShards(ctx context.Context) (*Failure, bool) {
	var first atomic.Pointer[Failure]
	var taken, passed atomic.Int64
	var workers sync.WaitGroup
	for range concurrency {
		workers.Go(func() {
			for shard := int(taken.Add(1)) - 1; shard < len(s.shards); shard = int(taken.Add(1)) - 1 {
				for !s.shards[shard].done {
					failure, available := s.checkPage(ctx, shard)
					first.CompareAndSwap(nil, failure)
					if !available || first.Load() != nil {
						return
					}
				}
				passed.Add(1)
			}
		})
	}
	workers.Wait()
	return first.Load(), int(passed.Load()) == len(s.shards)
}

// checkPage checks a shard's next page, and moves past it if all its values pass.
func (s *Scan) checkPage(ctx context.Context, shard int) (failure *Failure, available bool) {
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	want := &durablepb.ValueRange{Kind: shardstate.TypedPrefix + s.subject.Kind, Role: string(s.subject.Role), Names: s.subject.Names, Cursor: s.shards[shard].cursor}
	outcome := s.caller.Call(ctx, caller.Request{
		Kind: typed.ShardKind, ID: typed.ShardEntity(shard, len(s.shards)), Method: Query, Data: shardstate.Marshal(want), Query: true,
	})
	var page durablepb.ValuePage
	err := proto.Unmarshal(outcome.Result, &page)
	if err != nil || outcome.Status != durablepb.Outcome_OK {
		return nil, false
	}
	for _, v := range page.Values {
		if err := s.check(v); err != nil {
			return &Failure{v.Id, err, shard}, true
		}
	}
	s.shards[shard] = progress{page.Next, page.Next == nil}
	return nil, true
}
