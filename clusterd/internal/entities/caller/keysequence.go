package caller

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// WithKeySequences returns a context in which one idempotency key covers several writes to an entity. The
// first write uses the key itself, and later ones use keys that are derived from it. A repetition must make
// the same writes in the same order.
func WithKeySequences(ctx context.Context, key string) context.Context {
	return context.WithValue(ctx, keySequencesKey{}, &keySequences{key: key, byEntity: map[shardstate.Key]*keySequence{}})
}

type keySequencesKey struct{}

type keySequences struct {
	key string

	mu       sync.Mutex
	byEntity map[shardstate.Key]*keySequence
}

// keySequence numbers the writes to one entity. It advances only past a key that is known to be stored.
// Otherwise a repetition could find an earlier key unused, and run a write for the second time.
type keySequence struct {
	lock     chan struct{} // held during a write
	number   int
	rejected bool // the current key is stored if a handler has rejected its write, but not if a guard has
}

// keySequenceOf returns nil unless r has the key of [WithKeySequences].
func keySequenceOf(ctx context.Context, r Request) *keySequence {
	if r.Key == "" {
		return nil
	}
	all, ok := ctx.Value(keySequencesKey{}).(*keySequences)
	if !ok || all.key != r.Key {
		return nil
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	entity := shardstate.Key{Kind: r.Kind, ID: r.ID}
	if all.byEntity[entity] == nil {
		all.byEntity[entity] = &keySequence{lock: make(chan struct{}, 1)}
	}
	return all.byEntity[entity]
}

func (s *keySequence) call(ctx context.Context, c *Caller, r Request) *durablepb.Outcome {
	select {
	case s.lock <- struct{}{}:
		defer func() { <-s.lock }()
	case <-ctx.Done():
		return typed.Refused("%v", ctx.Err())
	}
	outcome := c.retry(ctx, s.numbered(r))
	if s.rejected && typed.IsKeyReused(outcome) {
		s.advance()
		outcome = c.retry(ctx, s.numbered(r))
	}
	switch {
	case outcome.Status == durablepb.Outcome_OK, typed.IsPurgedKey(outcome):
		s.advance()
	case outcome.Status == durablepb.Outcome_REJECTED:
		s.rejected = true
	}
	return outcome
}

func (s *keySequence) advance() { s.number, s.rejected = s.number+1, false }

// numbered returns r with the current key. Its form is stored, and an HTTP header cannot imitate it.
func (s *keySequence) numbered(r Request) Request {
	if s.number > 0 {
		r.Key = fmt.Sprintf("\x1f$write:%d:%.24x", s.number, sha256.Sum256([]byte(r.Key)))
	}
	return r
}
