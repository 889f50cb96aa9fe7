package ring

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Action tells [TableAt.Change] what to do with the key.
type Action int

// The actions.
const (
	Keep   Action = iota // leave the key unchanged
	Set                  // write the value that the function returns
	Remove               // delete the key
)

// Change is an atomic read-modify-write of a key. f gets the current value; ok is false if there is
// none. f may run several times, and only its last result counts. Change needs two round trips to a
// majority of the replicas. The changes of one key on one node take turns, so f should be quick and must
// not change that key itself.
//
// The options are [Part] and [TTL]. Do not also write the key with Put or Delete. To read its newest
// value, use Change with [Keep]. The errors are those of Put, but a retry after [ErrUnknownOutcome] may
// apply f twice. If the retry succeeds, even with Keep, a change that it has not seen never takes
// effect.
func (t TableAt[M]) Change(ctx context.Context, key string, f func(value M, ok bool) (M, Action), opts ...WriteOption) error {
	req, err := t.request(key, opts)
	if err != nil {
		return err
	}
	if req.Stamped || req.Level != replica.Quorum || t.table.merge != nil {
		return errors.New("ring: Change does not support a level, Timestamp or a table with Merge")
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	release, err := t.service.admit(ctx, queueOfKey(conflictingWrites, req), 1)
	if err != nil {
		return err
	}
	defer release()
	c := &change[M]{TableAt: t, key: req.Write, f: f}
	for conflicts := 0; ; conflicts++ {
		begun := time.Now()
		done, err := c.try(ctx)
		if !done && err == nil {
			select { // back off from competing writers
			case <-ctx.Done():
				err = fmt.Errorf("%w: %w", ErrTooFew, context.Cause(ctx))
			case <-time.After(backoff(conflicts, time.Since(begun))):
				continue
			}
		}
		if err != nil && len(c.tried) > 0 {
			return unknownOutcome{err}
		}
		return err
	}
}

// backoff returns a random pause after a conflict. It grows to several times the duration of a try,
// so that one of the competing nodes gets through undisturbed.
func backoff(conflicts int, try time.Duration) time.Duration {
	longest := min(max(8*try, 100*time.Millisecond), callTimeout/4)
	return rand.N(min(max(try, time.Millisecond)<<min(conflicts, 7), longest))
}

// change is a call of Change under way.
type change[M proto.Message] struct {
	TableAt[M]
	key   *ringpb.Entry
	f     func(value M, ok bool) (M, Action)
	tried []replica.Ballot // writes that some replicas may have
}

// try reports whether the change is done. If an earlier try turns out to have come through,
// f does not run again.
func (c *change[M]) try(ctx context.Context) (done bool, err error) {
	read, err := c.service.call(ctx, replica.Request{Level: replica.Quorum, Prepare: true, Read: readOf(c.key)})
	if errors.Is(err, replica.ErrConflict) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	held := &ringpb.Entry{Table: c.key.Table, Partition: c.key.Partition, Key: c.key.Key, Deleted: true}
	if len(read.Entries) > 0 {
		held = read.Entries[0]
	}
	next := held
	done, known := replica.HistoryContains(held, c.tried)
	if !known {
		return false, fmt.Errorf("ring: too many concurrent changes of %.20q", c.key.Key)
	}
	if !done {
		if next, err = c.apply(held); err != nil {
			return false, err
		}
	}
	if next != held {
		next.History = replica.NextHistory(held, read.Ballot)
	} else if read.Committed {
		return true, nil
	}
	// An unchanged value is written too, so that no earlier change that the read missed can take
	// effect.
	_, err = c.service.call(ctx, replica.Request{Level: replica.Quorum, Ballot: read.Ballot, Write: next, Replaces: held})
	if errors.Is(err, replica.ErrConflict) {
		if next != held {
			c.tried = append(c.tried, read.Ballot)
		}
		return false, nil
	}
	return err == nil, err
}

// apply returns what follows from an entry: itself, if nothing is to change.
func (c *change[M]) apply(held *ringpb.Entry) (*ringpb.Entry, error) {
	var value M
	ok := !held.Deleted && (held.Expires == 0 || held.Expires > time.Now().UnixNano())
	if ok {
		var err error
		if value, ok, err = c.table.decode(held); err != nil {
			return nil, err
		}
	}
	next := &ringpb.Entry{Table: c.key.Table, Partition: c.key.Partition, Key: c.key.Key}
	value, action := c.f(value, ok)
	switch action {
	case Set:
		b, err := encodeValue(string(c.key.Key), value)
		next.Value, next.Expires = b, c.table.expires(value, c.key.Expires)
		return next, err
	case Remove:
		next.Deleted = true
		return next, nil
	}
	return held, nil
}
