package durable

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// record is the durable state of one entity. That of a replica never changes: a change makes
// a new one. Since each has one successor at most, that may use the room behind the
// events. A running entity has a clone, which it changes in place.
type record struct {
	state  []byte   // a Stateful's state, a Sourced's snapshot; nil if there never was one
	events []event  // since then, oldest first
	bytes  int      // of the events
	staged [][]byte // the parts so far of the snapshot that is on its way
	timers []*timer // by name
}

// event is an event as it is stored.
type event struct {
	kind string // full name of the message's type
	data []byte
}

// key names an entity.
type key struct{ kind, id string }

// with returns what follows r by a change; nil if the entity is gone. r may be nil.
func (r *record) with(ch *durablepb.Change) *record {
	if r != nil && !ch.GetDelete() {
		r = new(*r)
	}
	return r.applyInPlace(ch)
}

// applyInPlace is with for a record that nobody else has: it is changed in place.
func (r *record) applyInPlace(ch *durablepb.Change) *record {
	switch {
	case ch.GetDelete():
		return nil
	case !ch.GetReplace() && len(ch.GetEvents())+len(ch.GetPart())+len(ch.GetTimers()) == 0:
		return r // it has only sent or taken a message
	}
	next := r
	if r == nil {
		next = &record{}
	}
	if ch.GetReplace() {
		*next = record{state: ch.GetState(), timers: next.timers}
		if next.state == nil {
			next.state = []byte{}
		}
	}
	if n := len(next.events); n+len(ch.GetEvents()) > cap(next.events) {
		next.events = slices.Grow(next.events, max(n, len(ch.GetEvents()))) // append would copy a long list five times over
	}
	for _, ev := range ch.GetEvents() {
		kind := ev.GetType()
		if n := len(next.events); n > 0 && next.events[n-1].kind == kind {
			kind = next.events[n-1].kind // one text for all
		}
		next.events = append(next.events, event{kind, ev.GetData()})
		next.bytes += len(ev.GetData())
	}
	next.stage(ch)
	if len(ch.GetTimers()) > 0 {
		next.applyTimers(key{ch.GetKind(), ch.GetId()}, ch.GetTimers())
		if next.state == nil && len(next.events)+len(next.staged)+len(next.timers) == 0 {
			return nil // its last timer was all of it
		}
	}
	return next
}

// stage takes up a part of a snapshot. With the last one it takes the place of the
// events that it was made of.
func (r *record) stage(ch *durablepb.Change) {
	if ch.GetFirst() {
		r.staged = nil
	}
	if part := ch.GetPart(); len(part) > 0 {
		r.staged = append(r.staged, part)
	}
	n := int(ch.GetFolds())
	if n == 0 || n > len(r.events) {
		return
	}
	for _, ev := range r.events[:n] {
		r.bytes -= len(ev.data)
	}
	r.state, r.events, r.staged = assemble(r.staged), slices.Clone(r.events[n:]), nil
}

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

// size is about what an entity takes, 0 if it has no state.
func (r *record) size(k key) int {
	if r == nil {
		return 0
	}
	n := len(k.id) + len(r.state) + r.bytes
	if len(r.events) > 0 {
		n += len(r.events) * len(r.events[0].kind)
	}
	for _, part := range r.staged {
		n += len(part)
	}
	for _, t := range r.timers {
		n += t.size()
	}
	return n
}

// grows tells whether a change makes the state larger.
func (r *record) grows(ch *durablepb.Change) bool {
	set := func(t *durablepb.Timer) bool { return t.GetSeq() != 0 }
	switch {
	case len(ch.GetSends()) > 0 || len(ch.GetEvents()) > 0 || slices.ContainsFunc(ch.GetTimers(), set):
		return true
	case ch.GetReplace() && !ch.GetDelete():
		return r == nil || len(ch.GetState()) > len(r.state)+r.bytes
	}
	return false
}

// errSourced is what a reader of states gets of an entity that has events.
var errSourced = errors.New("durable: the entity is Sourced and has no state that could be read: ask it")

// read fills a message with a Stateful's state.
func (r *record) read(into proto.Message) error {
	if r.sourced() {
		return errSourced
	}
	return proto.Unmarshal(r.state, into)
}

// sourced tells what kind of behavior the record is of: a snapshot begins with its type.
func (r *record) sourced() bool {
	name, _, named := bytes.Cut(r.state, []byte{0})
	if named {
		_, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name))
		named = err == nil
	}
	return named || len(r.events)+len(r.staged) > 0
}

// clone returns a copy that can be changed in place without touching r.
func (r *record) clone() *record {
	if r == nil {
		return nil
	}
	return &record{state: r.state, events: slices.Clip(r.events), bytes: r.bytes, staged: slices.Clip(r.staged), timers: r.timers}
}

// restore gives a fresh behavior its state.
func (r *record) restore(behavior any) error {
	if r == nil {
		return nil
	}
	switch b := behavior.(type) {
	case Stateful:
		if r.sourced() { // its first change would erase the events
			return fmt.Errorf("%T is Stateful, but a Sourced has stored this entity: give it a kind of another name", b)
		}
		if r.state == nil {
			return nil // it has timers alone
		}
		state := b.State()
		if err := checkState(state); err != nil {
			return err
		}
		clearValues(state.ProtoReflect())
		if err := (proto.UnmarshalOptions{Merge: true}).Unmarshal(r.state, state); err != nil {
			return err
		}
		if again := b.State(); again != state && !proto.Equal(again, state) { // it would store a fresh state over this one
			return fmt.Errorf("State of %T returns a copy, so what is stored does not reach the behavior", b)
		}
	case Sourced:
		return r.replay(b)
	}
	return nil
}

// clearValues removes the values that a constructor has put into a state. Else they would stand in for
// zeros, which are not encoded, and lists would have them twice. Unlike proto.Reset it keeps the
// maps and inner messages that were allocated: the behavior may write to them.
func clearValues(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap():
			v.Map().Range(func(k protoreflect.MapKey, _ protoreflect.Value) bool { v.Map().Clear(k); return true })
		case f.Message() != nil && !f.IsList() && f.ContainingOneof() == nil:
			clearValues(v.Message())
		default:
			m.Clear(f)
		}
		return true
	})
}

// replay restores a Sourced. Its snapshot is stored as an event is.
func (r *record) replay(b Sourced) error {
	if len(r.state) > 0 {
		kind, data, named := bytes.Cut(r.state, []byte{0})
		if !named || !protoreflect.FullName(kind).IsValid() {
			return fmt.Errorf("%T is Sourced, but a Stateful has stored this entity: give it a kind of another name", b)
		}
		m, err := decode(event{string(kind), data})
		if err != nil {
			return err
		}
		if err := b.Restore(m); err != nil {
			return fmt.Errorf("restore: %w", err)
		}
	}
	for _, ev := range r.events {
		m, err := decode(ev)
		if err != nil {
			return err
		}
		if err := b.Apply(m); err != nil {
			return fmt.Errorf("apply %s: %w", ev.kind, err)
		}
	}
	return nil
}

func decode(ev event) (proto.Message, error) {
	t, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(ev.kind))
	if err != nil {
		return nil, fmt.Errorf("this program does not know the type %s: start one that does, or call remote.AliasType if it was renamed", ev.kind)
	}
	m := t.New().Interface()
	if err := proto.Unmarshal(ev.data, m); err != nil {
		return nil, fmt.Errorf("type %q: %w", ev.kind, err)
	}
	return m, nil
}

// change is what a message did to an entity in the form that is stored; nil if it
// did nothing. It is computed before anything of it is made known, so an error
// leaves the entity as it was.
func (c *Context) change() (*durablepb.Change, error) {
	ch, err := c.changeState()
	if c.deleted {
		c.timers = nil
	}
	if err != nil || len(c.timers)+len(c.sends) == 0 && c.taken == nil {
		return ch, err
	}
	if ch == nil {
		ch = &durablepb.Change{Kind: c.Kind(), Id: c.ID()}
	}
	ch.Timers, ch.Sends, ch.Taken = c.timers, c.sends, c.taken
	return ch, nil
}

func (c *Context) changeState() (*durablepb.Change, error) {
	e := c.entity
	if c.deleted {
		if c.parts = (parts{}); e.rec == nil {
			return nil, nil
		}
		return &durablepb.Change{Kind: c.Kind(), Id: c.ID(), Delete: true}, nil
	}
	switch b := e.behavior.(type) {
	case Stateful:
		if c.unchanged {
			return nil, nil
		}
		state, frame, err := encodeState(b.State())
		if err != nil {
			return nil, fmt.Errorf("durable: state: %w", err)
		}
		if e.hasState(state) {
			return nil, nil
		}
		c.frame = frame
		return &durablepb.Change{Kind: c.Kind(), Id: c.ID(), Replace: true, State: state}, nil
	case Sourced:
		if len(c.events) == 0 {
			return nil, nil
		}
		ch := &durablepb.Change{Kind: c.Kind(), Id: c.ID(), Events: c.events}
		c.changeSourced(b, ch)
		return ch, nil
	}
	return nil, nil
}

// hasState tells whether a Stateful would start with this state.
func (e *entity) hasState(state []byte) bool {
	if e.rec == nil || e.rec.state == nil {
		return len(state) == 0 && !e.hasDefaults
	}
	return bytes.Equal(state, e.rec.state)
}
