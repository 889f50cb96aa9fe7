package shardstate

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Record is the durable state of one entity. That of a replica never changes: a change makes
// a new one. Since each has one successor at most, that may use the room behind the
// events. A running entity has a clone, which it changes in place.
type Record struct {
	State      []byte    // a Stateful's state, a Sourced's snapshot; nil if there never was one
	Events     []Message // since then, oldest first
	EventBytes int       // of the events
	staged     [][]byte  // the parts so far of the snapshot that is on its way
	Timers     []*Timer  // by name

	Maps []*durablepb.MapInfo // by name; their items are only in the store
}

// Message is an event as it is stored.
type Message struct {
	Type string // full name of the message's type
	Data []byte
}

// Key names an entity.
type Key struct{ Kind, ID string }

// with returns what follows r by a change; nil if the entity is gone. r may be nil.
func (r *Record) with(ch *durablepb.Change) *Record {
	if r != nil && !ch.GetDelete() {
		r = new(*r)
	}
	return r.ApplyInPlace(ch)
}

// ApplyInPlace is with for a record that nobody else has: it is changed in place.
func (r *Record) ApplyInPlace(ch *durablepb.Change) *Record {
	switch {
	case ch.GetDelete():
		return nil
	case !ChangesRecord(ch):
		return r // it has only sent or taken a message
	}
	next := r
	if r == nil {
		next = &Record{}
	}
	if ch.GetReplace() {
		*next = Record{State: ch.GetState(), Timers: next.Timers, Maps: next.Maps}
		if next.State == nil {
			next.State = []byte{}
		}
	}
	if n := len(next.Events); n+len(ch.GetEvents()) > cap(next.Events) {
		next.Events = slices.Grow(next.Events, max(n, len(ch.GetEvents()))) // append would copy a long list five times over
	}
	for _, ev := range ch.GetEvents() {
		kind := ev.GetType()
		if n := len(next.Events); n > 0 && next.Events[n-1].Type == kind {
			kind = next.Events[n-1].Type // one text for all
		}
		next.Events = append(next.Events, Message{kind, ev.GetData()})
		next.EventBytes += len(ev.GetData())
	}
	next.stage(ch)
	if len(ch.GetTimers()) > 0 {
		next.applyTimers(Key{ch.GetKind(), ch.GetId()}, ch.GetTimers())
	}
	next.Maps = ApplyMaps(next.Maps, ch.GetMaps())
	if next.State == nil && len(next.Events)+len(next.staged)+len(next.Timers)+len(next.Maps) == 0 {
		return nil // it consisted only of timers or maps
	}
	return next
}

// stage takes up a part of a snapshot. With the last one it takes the place of the
// events that it was made of.
func (r *Record) stage(ch *durablepb.Change) {
	if ch.GetFirst() {
		r.staged = nil
	}
	if part := ch.GetPart(); len(part) > 0 {
		r.staged = append(r.staged, part)
	}
	n := int(ch.GetFolds())
	if n == 0 || n > len(r.Events) {
		return
	}
	for _, ev := range r.Events[:n] {
		r.EventBytes -= len(ev.Data)
	}
	r.State, r.Events, r.staged = assemble(r.staged), slices.Clone(r.Events[n:]), nil
}

// Staged returns the parts of an incomplete snapshot.
func (r *Record) Staged() [][]byte { return r.staged }

// assemble makes one snapshot of its parts. On the primary they were cut from one, which then
// is not copied.
func assemble(parts [][]byte) []byte {
	whole := []byte{}
	for i, part := range parts {
		switch n := len(whole); {
		case i == 0:
			whole = part
		case len(part) > 0 && n+len(part) <= cap(whole) && &whole[:n+1][n] == &part[0]:
			whole = whole[:n+len(part)]
		default:
			return bytes.Join(parts, nil)
		}
	}
	return whole
}

// Size is about what an entity takes, 0 if it has no state.
func (r *Record) Size(k Key) int {
	if r == nil {
		return 0
	}
	n := len(k.ID) + len(r.State) + r.EventBytes
	if len(r.Events) > 0 {
		n += len(r.Events) * len(r.Events[0].Type)
	}
	for _, part := range r.staged {
		n += len(part)
	}
	for _, t := range r.Timers {
		n += t.size()
	}
	return n
}

// Grows tells whether a change makes the state larger.
func (r *Record) Grows(ch *durablepb.Change) bool {
	set := func(t *durablepb.Timer) bool { return t.GetSeq() != 0 }
	switch {
	case len(ch.GetSends()) > 0 || len(ch.GetEvents()) > 0 || slices.ContainsFunc(ch.GetTimers(), set) || slices.ContainsFunc(ch.GetMaps(), putsItems):
		return true
	case ch.GetReplace() && !ch.GetDelete():
		return r == nil || len(ch.GetState()) > len(r.State)+r.EventBytes
	}
	return false
}

// ErrSourced is what a reader of states gets of an entity that has events.
var ErrSourced = errors.New("durable: the entity is Sourced and has no state that could be read: ask it")

// Read fills a message with a Stateful's state.
func (r *Record) Read(into proto.Message) error {
	if r.Sourced() {
		return ErrSourced
	}
	return proto.Unmarshal(r.State, into)
}

// Sourced tells what kind of behavior the record is of: a snapshot begins with its type.
func (r *Record) Sourced() bool {
	name, _, named := bytes.Cut(r.State, []byte{0})
	if named {
		_, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name))
		named = err == nil
	}
	return named || len(r.Events)+len(r.staged) > 0
}

// Clone returns a copy that can be changed in place without touching r.
func (r *Record) Clone() *Record {
	if r == nil {
		return nil
	}
	return &Record{State: r.State, Events: slices.Clip(r.Events), EventBytes: r.EventBytes, staged: slices.Clip(r.staged), Timers: r.Timers, Maps: r.Maps}
}

func Decode(ev Message) (proto.Message, error) {
	t, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(ev.Type))
	if err != nil {
		return nil, fmt.Errorf("this program does not know the type %s: start one that does, or call remote.AliasType if it was renamed", ev.Type)
	}
	m := t.New().Interface()
	if err := proto.Unmarshal(ev.Data, m); err != nil {
		return nil, fmt.Errorf("type %q: %w", ev.Type, err)
	}
	return m, nil
}

// Durable tells whether a receiver is a durable entity.
func (k Key) Durable() bool { return k.Kind != "" }
