package ring

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Copies do not run [Merge] functions. They keep concurrent values as siblings. A reader merges them,
// and a writer replaces those that it has read with one value.

// putMerged writes a value merged with what is there.
func (t TableAt[M]) putMerged(ctx context.Context, req replica.Request, value M) (err error) {
	level := req.Level
	if level == replica.Any {
		level = replica.One
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	done, err := t.service.admit(ctx, queueOfKey(mergesOfKey, req), 1)
	if err != nil {
		return err
	}
	defer done()
	key := req.Write
	after := int64(0) // the newest deletion that is known
	tried := false    // a write that some copies may have
	defer func() {
		if tried && err != nil && !errors.Is(err, ErrUnknownOutcome) {
			err = unknownOutcome{err}
		}
	}()
	for {
		res, err := t.service.call(ctx, replica.Request{Level: level, Read: readOf(key), WithExpired: true})
		after = max(after, res.DeletedAt)
		if err != nil && !(req.Level == replica.Any && errors.Is(err, ErrTooFew) && ctx.Err() == nil) {
			return err
		}
		var held *ringpb.Entry
		if len(res.Entries) > 0 {
			held = res.Entries[0]
		}
		req.Replaces = held
		req.Write, err = t.table.mergedWith(held, key, value, after)
		if err != nil {
			return err
		}
		res, err = t.service.call(ctx, req)
		if !errors.Is(err, replica.ErrConflict) {
			return err
		}
		if after = max(after, res.DeletedAt); !tried {
			tried = true
			done, err := t.service.admit(ctx, queueOfKey(conflictingWrites, req), 1)
			if err != nil {
				return err
			}
			defer done()
		}
		select { // others write it too
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ErrUnknownOutcome, context.Cause(ctx))
		case <-time.After(rand.N(10 * time.Millisecond)):
		}
	}
}

// mergedWith returns what to write after a deletion: a value merged with those of an entry,
// unless there is none or the deletion took it. It takes the place of expired ones, too. To let
// it count as written after a deletion would take away what others write at this moment, by
// whose clocks nothing has expired yet.
func (t Table[M]) mergedWith(held, key *ringpb.Entry, value M, after int64) (*ringpb.Entry, error) {
	version, merged := &ringpb.Version{Expires: key.Expires}, &ringpb.Siblings{DeletedAt: after}
	if held != nil && held.Siblings == nil && held.Time >= after { // written before the table merged
		old, err := t.decode(held)
		if err != nil {
			return nil, err
		}
		value, merged.DeletedAt = t.merge(old, value), held.Time
		version.Expires = replica.LastExpiry([]*ringpb.Version{version, {Expires: held.Expires}})
	}
	if held.GetSiblings() != nil && held.Siblings.DeletedAt >= after {
		versions := liveVersions(held)
		if len(versions) > 0 {
			old, err := t.decodeMerged(held, versions)
			if err != nil {
				return nil, err
			}
			value = t.merge(old, value)
			version.Expires = replica.LastExpiry(append(versions, version))
		}
		merged.DeletedAt = held.Siblings.DeletedAt
		for _, v := range held.Siblings.Versions {
			version.Includes = append(version.Includes, v.Id)
		}
	}
	version.Expires = t.expires(value, version.Expires)
	b, err := encodeValue(string(key.Key), value)
	version.Value = b
	merged.Versions = []*ringpb.Version{version}
	return &ringpb.Entry{
		Table: key.Table, Partition: key.Partition, Key: key.Key, Expires: version.Expires, Siblings: merged,
	}, err
}

// liveVersions returns the values of an entry that have not expired.
func liveVersions(e *ringpb.Entry) (some []*ringpb.Version) {
	now := time.Now().UnixNano()
	for _, v := range e.Siblings.Versions {
		if v.Expires == 0 || v.Expires > now {
			some = append(some, v)
		}
	}
	return some
}

// decodeMerged merges values of an entry. Without a function it is any one of them.
func (t Table[M]) decodeMerged(e *ringpb.Entry, versions []*ringpb.Version) (value M, err error) {
	for i, v := range versions {
		next, err := decodeValue[M](e, v.Value)
		switch {
		case err != nil:
			return value, err
		case i == 0:
			value = next
		case t.merge != nil:
			value = t.merge(value, next)
		}
	}
	return value, nil
}
