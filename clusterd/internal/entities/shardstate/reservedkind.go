package shardstate

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// In a shard of protocol versions 1 to 3, a durable kind may have a name that begins with TypedPrefix. Rows
// would take it for a typed kind, so the conversion renames it.

// RenamedKind returns the name that a durable kind with [TypedPrefix] has in rows.
func RenamedKind(kind string) string { return "typed~" + strings.TrimPrefix(kind, TypedPrefix) }

// Origin says what has stored a kind, judging by its data. A higher value overrides a lower one.
type Origin int

const (
	// FromUnknown means that the data fits both models.
	FromUnknown Origin = iota
	// FromBehavior means that the data looks like that of a durable behavior.
	FromBehavior
	// FromTyped means that no durable behavior can have stored the data.
	FromTyped
)

// PrefixedKinds holds the origins of kinds whose names begin with [TypedPrefix].
type PrefixedKinds map[string]Origin

// Add judges the kinds that a full state refers to.
func (p PrefixedKinds) Add(full *State) {
	full.mu.RLock()
	defer full.mu.RUnlock()
	for kind, t := range full.kinds { // order: into a map
		if IsTyped(kind) && p[kind] != FromTyped {
			p.note(kind, t.origin())
		}
	}
	for to, sends := range full.out.queues { // order: into a map
		p.note(to.Kind, originOfMessage(sends[0].Type))
	}
	for _, in := range full.in { // order: into a map
		for receiver := range in.last {
			p.note(receiver.Kind, FromUnknown)
		}
	}
	for k := range full.ledger.keys { // order: into a map
		p.note(k.entity.Kind, FromUnknown)
	}
}

func (p PrefixedKinds) note(kind string, o Origin) {
	const builtIn = TypedPrefix + "pando."
	if IsTyped(kind) && !strings.HasPrefix(kind, builtIn) {
		p[kind] = max(p[kind], o)
	}
}

// Durable returns the kinds with the origin [FromBehavior], sorted.
func (p PrefixedKinds) Durable() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p)), func(kind string) bool { return p[kind] != FromBehavior })
}

func (t *table) origin() (o Origin) {
	for _, slot := range t.slots {
		for _, r := range slot { // order: a maximum
			if o = max(o, r.origin()); o == FromTyped {
				return o
			}
		}
	}
	return o
}

func (r *Record) origin() Origin {
	switch {
	case len(r.Events)+len(r.staged) > 0 || snapshotType(r.State) != "":
		return FromBehavior
	case len(r.State) > 0:
		return originOfState(r.State)
	case len(r.Timers) > 0:
		return originOfMessage(r.Timers[0].Msg.Type)
	}
	return FromBehavior // a typed entity without a state and timers is not stored
}

// originOfState relies on the version with which a typed state begins. Below 8, that is not a protobuf tag.
func originOfState(state []byte) Origin {
	_, data := SplitState(state)
	isJSONObject := len(data) > 0 && data[0] == '{' && json.Valid(data)
	if isJSONObject || (proto.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(state, new(emptypb.Empty)) != nil {
		return FromTyped
	}
	return FromBehavior
}

// originOfMessage judges the type of a timer or a send, which is the name of a message or of a method.
func originOfMessage(name string) Origin {
	if _, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name)); err == nil {
		return FromBehavior
	}
	return FromUnknown
}

// renameKinds returns a snapshot in which the listed kinds have their [RenamedKind].
func renameKinds(s *durablepb.Shard, kinds []string) *durablepb.Shard {
	if len(kinds) == 0 {
		return s
	}
	s = proto.CloneOf(s) // it shares sends and receipts with a state that others may read
	rename := func(kind *string) {
		if slices.Contains(kinds, *kind) {
			*kind = RenamedKind(*kind)
		}
	}
	for _, k := range s.Kinds {
		rename(&k.Name)
	}
	for _, send := range s.Sends {
		rename(&send.Kind)
	}
	for _, from := range s.Received {
		for _, last := range from.Last {
			rename(&last.Kind)
		}
	}
	for _, r := range slices.Concat(s.Ledger.GetKeys(), s.Ledger.GetSessions()) {
		if r.Target != nil {
			rename(&r.Target.Kind)
		}
	}
	return s
}
