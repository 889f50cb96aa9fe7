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

// Replicas do not run [Merge] functions. They keep concurrent values as siblings. A reader merges them,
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
	own := &ringpb.Version{Expires: t.table.expires(value, key.Expires)} // this write by itself
	// The limit applies to the merged value. A large write is not stored by itself.
	if own.Value, err = encodeValue(string(key.Key), value); err != nil && !errors.Is(err, ErrTooLarge) {
		return err
	}
	after := int64(0) // the newest deletion that is known
	tried := false    // a write that some replicas may have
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
		if len(res.Entries) > 0 && res.Entries[0].Kind == ringpb.Kind_VALUE { // replicas merge into wide rows
			held = res.Entries[0]
		}
		req.Replaces = held
		own = stampedWrite(own, max(res.Clock, t.service.Now().UnixNano(), max(after, held.GetTime())+1), req.Level)
		req.Write, err = t.table.mergedWith(held, key, value, own, after)
		if err != nil {
			return err
		}
		res, err = t.service.call(ctx, req)
		if !errors.Is(err, replica.ErrConflict) {
			return err
		}
		after = max(after, res.DeletedAt)
		if !tried {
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

// stampedWrite returns a write with a stamp. Below Quorum it may miss a deletion that a majority has
// acknowledged, so it must survive that one even if deleted values survive with it.
func stampedWrite(w *ringpb.Version, stamp int64, level replica.Level) *ringpb.Version {
	w = &ringpb.Version{Value: w.Value, Expires: w.Expires, Since: stamp}
	if level != replica.Quorum && level != replica.All {
		w.KeepBefore = stamp
	}
	return w
}

// mergedWith returns what to write after a deletion: a value merged with those of an entry,
// unless there is none or the deletion took it. It takes the place of expired ones, too. To let
// it count as written after a deletion would take away what others write at this moment, by
// whose clocks nothing has expired yet.
func (t Table[M]) mergedWith(held, key *ringpb.Entry, value M, own *ringpb.Version, after int64) (*ringpb.Entry, error) {
	version, merged := &ringpb.Version{Expires: key.Expires}, &ringpb.Siblings{DeletedAt: after}
	var older []*ringpb.Version                                    // what value is merged with
	if held != nil && held.Siblings == nil && held.Time >= after { // written before the table merged
		old, err := decodeValue[M](held, held.Value)
		if err != nil {
			return nil, err
		}
		value, merged.DeletedAt = t.merge(old, value), held.Time
		older = []*ringpb.Version{{Expires: held.Expires}}
	}
	if held.GetSiblings() != nil && held.Siblings.DeletedAt >= after {
		old, versions, err := t.decodeMerged(held)
		if err != nil {
			return nil, err
		}
		older = versions
		if len(older) > 0 {
			value = t.merge(old, value)
		}
		merged.DeletedAt = held.Siblings.DeletedAt
		for _, v := range held.Siblings.Versions {
			version.Includes = append(version.Includes, v.Id)
		}
	}
	version.Expires = t.expires(value, replica.LastExpiry(append(older, version)))
	replica.RecordWrite(version, own, older, merged.DeletedAt)
	b, err := encodeValue(string(key.Key), value)
	version.Value = b
	merged.Versions = []*ringpb.Version{version}
	return &ringpb.Entry{
		Table: key.Table, Partition: key.Partition, Key: key.Key, Expires: version.Expires, Siblings: merged,
	}, err
}

// decodeMerged merges the values of an entry, and returns the versions that are in the result: none if
// it has expired. Without a merge function the result is one of the values.
//
// With [Expiry], an expired version is merged with those that were written before it expired, as their
// writers would have done if they had seen each other. Otherwise each version expires by itself.
func (t Table[M]) decodeMerged(e *ringpb.Entry) (value M, used []*ringpb.Version, err error) {
	var none M
	now := time.Now().UnixNano()
	for _, v := range replica.CurrentVersions(e.Siblings) {
		if t.expiry == nil && hasExpired(v.Expires, now) {
			continue
		}
		next, err := decodeValue[M](e, v.Value)
		switch {
		case err != nil:
			return none, nil, err
		case len(used) == 0 || hasExpired(t.expiryOfMerged(value, used), min(v.Since, now)):
			value, used = next, nil
		case t.merge != nil:
			value = t.merge(value, next)
		}
		used = append(used, v)
	}
	if len(used) == 0 || hasExpired(t.expiryOfMerged(value, used), now) {
		return none, nil, nil
	}
	return value, used, nil
}

// expiryOfMerged returns when the merge of some versions expires. A single one keeps its stored expiry.
func (t Table[M]) expiryOfMerged(value M, versions []*ringpb.Version) int64 {
	if len(versions) == 1 {
		return versions[0].Expires
	}
	return t.expires(value, replica.LastExpiry(versions))
}

func hasExpired(expires, now int64) bool { return expires != 0 && expires <= now }
