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

// Action is what becomes of a key after the function given to [TableAt.Change].
type Action int

// The actions.
const (
	Keep   Action = iota // as it is
	Set                  // to the value that the function returns
	Remove               // the key
)

// Change decides what a key becomes from what it is, and nobody else changes it in between: f
// gets the value, and ok is false if there is none. It may run several times, the last time
// counts. This takes two round trips to most copies, and works where they can be reached.
//
// The options are [Part] and [Expire]. A key that is changed this way is written in no other
// one, and whoever has to read the newest value uses Change with [Keep]. The errors are those
// of Put, but after [ErrUnknownOutcome] a second call may apply f a second time. If that
// call succeeds, even with Keep, a change that it has not seen never takes effect.
func (t TableAt[M]) Change(ctx context.Context, key string, f func(value M, ok bool) (M, Action), opts ...WriteOption) error {
	req, err := t.request(key, opts)
	if err != nil {
		return err
	}
	if req.Stamped || req.Level != replica.Quorum || t.table.merge != nil {
		return errors.New("ring: Change takes no level and no Stamp, and its table merges nothing")
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	c := &change[M]{TableAt: t, key: req.Write, f: f}
	for pause := time.Millisecond; ; pause = min(2*pause, 100*time.Millisecond) {
		done, err := c.try(ctx)
		if !done && err == nil {
			select { // back off from competing writers
			case <-ctx.Done():
				err = fmt.Errorf("%w: %w", ErrTooFew, context.Cause(ctx))
			case <-time.After(rand.N(pause)):
				continue
			}
		}
		if err != nil && len(c.tried) > 0 {
			return unknownOutcome{err}
		}
		return err
	}
}

// change is a call of Change under way.
type change[M proto.Message] struct {
	TableAt[M]
	key   *ringpb.Entry
	f     func(value M, ok bool) (M, Action)
	tried []replica.Ballot // writes that some copies may have
}

// try reports whether the change is done. If an earlier try turns out to have come through,
// f does not run again.
func (c *change[M]) try(ctx context.Context) (done bool, err error) {
	read, err := c.service.call(ctx, replica.Request{Level: replica.Quorum, Prepare: true, List: listOf(c.key)})
	if errors.Is(err, replica.ErrAgain) {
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
	for _, b := range c.tried {
		yes, known := replica.Follows(held, b)
		if !known {
			return false, fmt.Errorf("ring: too many others have changed %.20q meanwhile", c.key.Key)
		}
		done = done || yes
	}
	if !done {
		if next, err = c.apply(held); err != nil {
			return false, err
		}
	}
	if next != held {
		next.Line = replica.After(held, read.Ballot)
	} else if read.Alike {
		return true, nil
	}
	// An unchanged value is written too, so that no earlier change that the read missed can take
	// effect.
	_, err = c.service.call(ctx, replica.Request{Level: replica.Quorum, Ballot: read.Ballot, Write: next})
	if errors.Is(err, replica.ErrAgain) {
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
		if value, err = c.table.decode(held); err != nil {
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
