package entity

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Kind is a kind of entity whose state is an S. Every id names an entity, which starts with the zero S
// and takes no space until its state changes.
type Kind[S any] struct {
	decl    *kindDecl
	state   *codec.Codec[S]
	readers map[int]func([]byte, *S) (codec.Unknown, error) // by version
}

// kindDecl is the part of a Kind that does not depend on its type.
type kindDecl struct {
	name, stored        string
	version             int
	keyTTL, expireAfter time.Duration
	decodeState         func([]byte) (any, error)
	editor              typed.Editor
	otherVersions       []versionReader
	methods             []*methodDecl
	events              map[string]*eventDecl // by name and by alias
	history             int                   // see typed.Kind.History
	checks              []func() error        // of its types, run by Host
}

// versionReader reads one version of a state.
type versionReader struct {
	version int
	read    any // a func([]byte, *S) (codec.Unknown, error)
	editor  typed.Editor
}

// Define declares a kind. Its name is stored with the data and must never change. It consists of 1 to
// 48 letters, digits, '-', '_' or '.', and does not begin with "pando.".
//
// A protobuf message is stored as protobuf, and any other S as JSON. [Host] refuses a type that JSON
// would not restore exactly, such as a struct with unexported fields. Fields may be added at any time.
// See [Version] for other changes.
func Define[S any](name string, opts ...KindOption) *Kind[S] {
	k := &Kind[S]{decl: &kindDecl{name: name, stored: shardstate.TypedPrefix + name, version: 1}, state: codec.For[S]()}
	for _, opt := range opts {
		opt(k.decl)
	}
	k.readers = map[int]func([]byte, *S) (codec.Unknown, error){k.decl.version: k.state.DecodeState}
	k.decl.decodeState, k.decl.editor = k.decodeState, k.state
	var faults error
	if t := reflect.TypeFor[S](); t.Kind() == reflect.Pointer { // every entity would start as nil
		faults = fmt.Errorf("the state must not be a pointer: use Define[%v]", t.Elem())
	}
	for _, r := range k.decl.otherVersions {
		switch read, ok := r.read.(func([]byte, *S) (codec.Unknown, error)); {
		case !ok:
			faults = errors.Join(faults, fmt.Errorf("ReadVersion(%d) must convert to %v", r.version, reflect.TypeFor[S]()))
		case k.readers[r.version] != nil:
			faults = errors.Join(faults, fmt.Errorf("version %d is declared twice", r.version))
		default:
			k.readers[r.version] = read
		}
	}
	k.decl.checks = append(k.decl.checks, k.state.Check, func() error { return faults })
	return k
}

// KindOption is an option of [Define].
type KindOption func(*kindDecl)

// Version sets the version with which states are stored. The default is 1. Raise it when a field is
// renamed, removed, or changes its type or meaning, and add [ReadVersion] for each version that may
// still be stored.
//
// Roll out a new version in two steps. The first program keeps the old version and can read the new one.
// The second writes the new version and can read the old one. A node never overwrites a state of a higher
// version than its own. If such an entity moves to an old node during the second step, it answers queries,
// but its writes are refused with [ErrRetryable] until that node is upgraded.
func Version(version int) KindOption { return func(k *kindDecl) { k.version = version } }

// ReadVersion lets a kind read states of another version, whose type was Stored. A converted state is
// stored with the kind's own [Version] when a turn next changes it. Stored must have all fields of that
// version, including those that convert drops. Otherwise the state can be read but not changed.
func ReadVersion[Stored, S any](version int, convert func(from *Stored, to *S)) KindOption {
	stored := codec.For[Stored]()
	read := func(data []byte, state *S) (codec.Unknown, error) {
		from := new(Stored)
		unknown, err := stored.DecodeState(data, from)
		if err == nil {
			convert(from, state)
		}
		return unknown, err
	}
	return func(k *kindDecl) {
		k.otherVersions, k.checks = append(k.otherVersions, versionReader{version, read, stored}), append(k.checks, stored.Check)
		if convert == nil {
			k.checks = append(k.checks, func() error { return fmt.Errorf("ReadVersion(%d) needs a function", version) })
		}
	}
}

// KeyTTL sets how long an entity remembers an idempotency [Key]. The default is an hour, or a day on
// PostgreSQL.
func KeyTTL(d time.Duration) KindOption { return func(k *kindDecl) { k.keyTTL = d } }

// ExpireAfter deletes an entity that has had no successful call, send or task outcome for d, or up to a
// sixteenth longer. Queries and timers do not count as use. An entity with an unfinished task does not
// expire. Entities that were stored without this option begin to expire with their next use.
func ExpireAfter(d time.Duration) KindOption { return func(k *kindDecl) { k.expireAfter = d } }

// Delete removes an entity's state and timers, as [Context.Delete] does. It runs no handler, so it works
// even if the state cannot be decoded, or the nodes no longer host the kind.
func (k *Kind[S]) Delete(ctx context.Context, via Caller, id string) error {
	_, err := call(ctx, via.System(), typed.Request{Kind: k.decl.stored, ID: id, Method: typed.DeleteMethod})
	return err
}

// Entry is an entity in a listing.
type Entry[S any] struct {
	ID    string
	State *S
}

// List yields all entities of the kind that have a state, in no particular order. It reads committed
// states in pages, so it is not a snapshot, but an entity that exists throughout is yielded once.
//
// If a state cannot be decoded, List yields its id with an error and continues. Any other error has no
// id, and ends the sequence.
func (k *Kind[S]) List(ctx context.Context, via Caller) iter.Seq2[Entry[S], error] {
	return func(yield func(Entry[S], error) bool) {
		err := scan(ctx, via, typed.ListQuery, k.decl.stored, func(_ string, e *durablepb.Entity) bool {
			loaded, failure := k.load(e.State)
			if failure != nil {
				return yield(Entry[S]{ID: e.Id}, errorOf(failure, k.decl.stored, typed.ListQuery, e.Id, nil))
			}
			return yield(Entry[S]{e.Id, loaded.state}, nil)
		})
		if err != nil {
			yield(Entry[S]{}, err)
		}
	}
}
