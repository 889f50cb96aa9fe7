package ring

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Table is a table of the ring, made anywhere: those of one name are the same.
type Table[M proto.Message] struct {
	name   string
	merge  func(a, b M) M          // nil = the newer value wins
	expiry func(value M) time.Time // nil = writes say it
}

// TableOption changes a table: [Merge] or [Expiry].
type TableOption[M proto.Message] func(*Table[M])

// Merge has values that were written without knowing of each other merged, instead of the
// newer one winning. f may change a and return it. In whatever order it gets values, and
// however often, the result says the same. A deletion takes all that was written before it,
// and what is written later begins anew. A write that has not read the deletion may be taken too, for
// as long as its tombstone stays: one at [One] on a copy that missed it, or at [Any] without a copy.
// The table has the same f on all nodes that use it.
func Merge[M proto.Message](f func(a, b M) M) TableOption[M] {
	return func(t *Table[M]) { t.merge = f }
}

// Expiry has values say themselves when they are deleted, in place of [Expire]: f returns that
// time, or zero for never. Where values are merged, it is asked about the result. The table has
// the same f on all nodes that use it.
func Expiry[M proto.Message](f func(value M) time.Time) TableOption[M] {
	return func(t *Table[M]) { t.expiry = f }
}

// NewTable returns the table of a name.
func NewTable[M proto.Message](name string, opts ...TableOption[M]) Table[M] {
	t := Table[M]{name: name}
	for _, o := range opts {
		o(&t)
	}
	return t
}

// At returns the table as a node reaches it. It costs next to nothing.
func (t Table[M]) At(n *clusterd.Node) TableAt[M] {
	s, _ := n.Attachment(serviceName).(*service)
	return TableAt[M]{t, s}
}

// TableAt is a [Table] as one node reaches it, which asks the copies of each key. Calls
// end with their context, or after 10 s. Any goroutine.
type TableAt[M proto.Message] struct {
	table   Table[M]
	service *service
}

// Put writes a value. Errors: [ErrTooFew], [ErrUnknownOutcome], [ErrTooLarge],
// [ErrNotInstalled], clusterd.ErrStopped.
func (t TableAt[M]) Put(ctx context.Context, key string, value M, opts ...WriteOption) error {
	req, err := t.request(key, opts)
	if err != nil {
		return err
	}
	if t.table.merge != nil {
		return t.putMerged(ctx, req, value)
	}
	req.Write.Expires = t.table.expires(value, req.Write.Expires)
	if req.Write.Value, err = encodeValue(key, value); err != nil {
		return err
	}
	_, err = t.service.call(ctx, req)
	return err
}

// expires returns when a value is deleted, 0 = never; a write may have asked for a time.
func (t Table[M]) expires(value M, asked int64) int64 {
	if t.expiry == nil {
		return asked
	}
	at := t.expiry(value)
	if at.IsZero() {
		return 0
	}
	return nanosOf(at)
}

// nanosOf returns when something expires. Beyond the year 2262, where nanoseconds end, it never
// does: far times stand for that.
func nanosOf(at time.Time) int64 {
	switch {
	case at.After(time.Unix(0, math.MaxInt64)):
		return 0
	case at.Before(time.Unix(0, 1)):
		return 1
	}
	return at.UnixNano()
}

// Delete removes a key. The errors are those of Put.
func (t TableAt[M]) Delete(ctx context.Context, key string, opts ...WriteOption) error {
	req, err := t.request(key, opts)
	if err != nil {
		return err
	}
	req.Write.Deleted, req.Write.Expires = true, 0
	_, err = t.service.call(ctx, req)
	return err
}

// request returns a write without its value.
func (t TableAt[M]) request(key string, opts []WriteOption) (replica.Request, error) {
	o := options{level: Quorum}
	for _, opt := range opts {
		opt.write(&o)
	}
	e := &ringpb.Entry{Table: t.table.name, Partition: []byte(o.partition), Key: []byte(key)}
	if o.expire > 0 {
		e.Expires = nanosOf(time.Now().Add(o.expire))
	}
	req := replica.Request{Level: replica.Level(o.level), Write: e}
	if o.stamp != nil {
		if y := o.stamp.Year(); y < 1700 || y > 2200 || t.table.merge != nil {
			return req, fmt.Errorf("ring: Stamp(%v): the years are 1700 to 2200, and a table that merges has no stamps", *o.stamp)
		}
		e.Time, req.Stamped = o.stamp.UnixNano(), true
	}
	return req, errors.Join(o.level.check(true), t.check(key, &o))
}

// The limits of one write.
const (
	maxTable = 128
	maxKey   = 1 << 10
	maxValue = 1 << 20
)

func (t TableAt[M]) check(key string, o *options) error {
	name, least := t.table.name, 1
	if name == "" || len(name) > maxTable || !utf8.ValidString(name) || strings.Contains(name, "\x00") {
		return fmt.Errorf("%w: a table's name has 1 to %d bytes of UTF-8 without zero bytes, not %.20q", ErrTooLarge, maxTable, name)
	}
	if o.inPart {
		least = 0
		if len(o.partition) < 1 || len(o.partition) > maxKey {
			return fmt.Errorf("%w: the partition %.20q has %d bytes, the limits are 1 and %d", ErrTooLarge, o.partition, len(o.partition), maxKey)
		}
	}
	if len(key) < least || len(key) > maxKey {
		return fmt.Errorf("%w: the key %.20q has %d bytes, the limits are %d and %d", ErrTooLarge, key, len(key), least, maxKey)
	}
	return nil
}

func encodeValue[M proto.Message](key string, value M) ([]byte, error) {
	b, err := proto.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("ring: value of %q: %w", key, err)
	}
	if len(b) > maxValue {
		return nil, fmt.Errorf("%w: the value of %.20q has %d bytes, the limit is %d", ErrTooLarge, key, len(b), maxValue)
	}
	return b, nil
}

// Get reads a value; ok is false if there is none. It is the caller's own. Errors: those
// of Put but for ErrUnknownOutcome, and that of a value which is no M.
func (t TableAt[M]) Get(ctx context.Context, key string, opts ...ReadOption) (value M, ok bool, err error) {
	o := options{level: Quorum}
	for _, opt := range opts {
		opt.read(&o)
	}
	if err := errors.Join(o.level.check(false), t.check(key, &o)); err != nil {
		return value, false, err
	}
	res, err := t.service.call(ctx, replica.Request{
		Level: replica.Level(o.level), List: listOf(&ringpb.Entry{Table: t.table.name, Partition: []byte(o.partition), Key: []byte(key)}),
	})
	if err != nil || len(res.Entries) == 0 {
		return value, false, err
	}
	value, err = t.table.decode(res.Entries[0])
	return value, err == nil, err
}

// listOf asks for one key.
func listOf(key *ringpb.Entry) *ringpb.List {
	place := replica.Place(key.Table, key.Partition, key.Key)
	return &ringpb.List{Table: key.Table, From: []byte(place), To: []byte(place + "\x00"), Limit: 1}
}

func (t Table[M]) decode(e *ringpb.Entry) (value M, err error) {
	if e.Merged != nil {
		versions := liveVersions(e)
		if len(versions) == 0 { // the last one expired after the read
			versions = e.Merged.Versions
		}
		return t.decodeMerged(e, versions)
	}
	return decodeValue[M](e, e.Value)
}

func decodeValue[M proto.Message](e *ringpb.Entry, b []byte) (value M, err error) {
	value = value.ProtoReflect().New().Interface().(M)
	if err := proto.Unmarshal(b, value); err != nil {
		return value, fmt.Errorf("ring: value of %q: %w", e.Key, err)
	}
	return value, nil
}
