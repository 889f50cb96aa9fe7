package ring

import (
	"cmp"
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

// Table identifies a table of the ring. It is independent of any node, and all tables with the same
// name share their data.
type Table[M proto.Message] struct {
	name   string
	merge  func(a, b M) M          // nil = the newer value wins
	expiry func(value M) time.Time // nil = writes say it
}

// TableOption configures a table. See [Merge] and [Expiry].
type TableOption[M proto.Message] func(*Table[M])

// Merge makes a table merge concurrent values with f, instead of keeping the newer one. f must be
// commutative, associative, idempotent and the same on all nodes. It may modify and return a.
//
// A deletion removes earlier writes and keeps later ones, even if their writers have not seen it;
// docs/building-blocks/ring.md describes the limits. A value written before the table had Merge is merged too, but
// overrides a write that has not read it.
func Merge[M proto.Message](f func(a, b M) M) TableOption[M] {
	return func(t *Table[M]) { t.merge = f }
}

// Expiry derives the expiry time from each value, and overrides [TTL]. f returns the zero time for a
// value that never expires. In a table with [Merge], f receives the merged value and concurrent values
// expire together, so an expired value keeps hiding those that it has overwritten. f must be the same
// on all nodes.
func Expiry[M proto.Message](f func(value M) time.Time) TableOption[M] {
	return func(t *Table[M]) { t.expiry = f }
}

// NewTable returns the table with the given name.
func NewTable[M proto.Message](name string, opts ...TableOption[M]) Table[M] {
	t := Table[M]{name: name}
	for _, o := range opts {
		o(&t)
	}
	return t
}

// At binds the table to a node. It is cheap.
func (t Table[M]) At(n *clusterd.Node) TableAt[M] {
	s, _ := n.ServiceHandle().Attachment(serviceName).(*service)
	return TableAt[M]{t, s}
}

// TableAt is a [Table] bound to the node that coordinates its requests. A call fails when its context
// is done, or after 10 s. It is safe for concurrent use.
type TableAt[M proto.Message] struct {
	table   Table[M]
	service *service
}

// Put writes a value. It may return [ErrTooFew], [ErrUnknownOutcome], [ErrDiskFull], [ErrTooLarge],
// [ErrNotInstalled] or clusterd.ErrStopped.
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

// Delete removes a key. It returns the same errors as Put.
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
			return req, fmt.Errorf("ring: Timestamp(%v): the year must be between 1700 and 2200, and the table must not have Merge", *o.stamp)
		}
		e.Time, req.Stamped = o.stamp.UnixNano(), true
	}
	return req, errors.Join(o.level.check(true), t.check(key, &o))
}

// The limits of one write.
const (
	maxTable = 128
	maxKey   = 1 << 10
	maxValue = replica.MaxValue
)

func (t TableAt[M]) check(key string, o *options) error {
	return cmp.Or(t.table.checkName(), checkKey(key, o))
}

func (t Table[M]) checkName() error {
	name := t.name
	if name == "" || len(name) > maxTable || !utf8.ValidString(name) || strings.Contains(name, "\x00") {
		return fmt.Errorf("%w: a table name must have 1 to %d bytes of UTF-8 without zero bytes, not %.20q", ErrTooLarge, maxTable, name)
	}
	return nil
}

// checkBounds checks the ends of a range of keys.
func checkBounds(partition, from, to string) error {
	part := &options{inPart: true, partition: partition}
	const successor = "\x00" // a range may also start or end right after the longest key
	return cmp.Or(checkKey(strings.TrimSuffix(from, successor), part), checkKey(strings.TrimSuffix(to, successor), part))
}

func checkKey(key string, o *options) error {
	least := 1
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
	return b, checkValue(key, len(b))
}

func checkValue(key string, size int) error {
	if size > maxValue {
		return fmt.Errorf("%w: the value of %.20q has %d bytes, the limit is %d", ErrTooLarge, key, size, maxValue)
	}
	return nil
}

// Get reads a value, which the caller may modify; ok is false if there is none. It returns the errors
// of Put except ErrUnknownOutcome, or an error if the value does not decode as M.
func (t TableAt[M]) Get(ctx context.Context, key string, opts ...ReadOption) (value M, ok bool, err error) {
	o := options{level: Quorum}
	for _, opt := range opts {
		opt.read(&o)
	}
	if err := errors.Join(o.level.check(false), t.check(key, &o)); err != nil {
		return value, false, err
	}
	res, err := t.service.call(ctx, replica.Request{
		Level: replica.Level(o.level), Read: readOf(&ringpb.Entry{Table: t.table.name, Partition: []byte(o.partition), Key: []byte(key)}),
	})
	if err != nil || len(res.Entries) == 0 {
		return value, false, err
	}
	return t.table.decode(res.Entries[0])
}

// readOf asks for one key.
func readOf(key *ringpb.Entry) *ringpb.Read {
	pos := replica.Position(key.Table, key.Partition, key.Key)
	return &ringpb.Read{Table: key.Table, From: []byte(pos), To: []byte(pos + "\x00"), Limit: 1}
}

// decode returns the value of an entry. ok is false if it has merged values, and they have expired.
func (t Table[M]) decode(e *ringpb.Entry) (value M, ok bool, err error) {
	if e.Siblings != nil {
		value, versions, err := t.decodeMerged(e)
		return value, len(versions) > 0, err
	}
	value, err = decodeValue[M](e, e.Value)
	return value, err == nil, err
}

func decodeValue[M proto.Message](e *ringpb.Entry, b []byte) (value M, err error) {
	value = value.ProtoReflect().New().Interface().(M)
	if err := proto.Unmarshal(b, value); err != nil {
		return value, fmt.Errorf("ring: value of %q: %w", e.Key, err)
	}
	return value, nil
}
