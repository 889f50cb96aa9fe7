package shardstate

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// StoredType is the type of an event, a snapshot, a timer or a send. The kind is that of the entity
// that will read it, and empty for a send to an actor that is not durable.
type StoredType struct{ Kind, Name string }

// unknownTypes collects the types that a replica has stored and the program lacks. The driver's
// goroutine owns it.
type unknownTypes struct {
	found     map[StoredType]bool // since the last report
	lastKnown string              // saves most lookups in the registry
}

// noteChange looks at the types in a change, whose result is rec.
func (u *unknownTypes) noteChange(ch *durablepb.Change, rec *Record) {
	if rec != nil && (ch.GetReplace() || ch.GetFolds() > 0) {
		u.note(ch.GetKind(), snapshotType(rec.State))
	}
	for _, ev := range ch.GetEvents() {
		u.note(ch.GetKind(), ev.GetType())
	}
	for _, t := range ch.GetTimers() {
		u.note(ch.GetKind(), t.GetType())
	}
	for _, s := range ch.GetSends() {
		u.note(s.GetKind(), s.GetType())
	}
}

func (u *unknownTypes) note(kind, name string) {
	if name == "" || name == u.lastKnown || IsTyped(kind) {
		return
	}
	if _, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name)); err == nil {
		u.lastKnown = name
		return
	}
	if u.found == nil {
		u.found = map[StoredType]bool{}
	}
	u.found[StoredType{kind, name}] = true
}

// snapshotType returns the name of the type with which the snapshot of a Sourced begins, or "" for the
// state of a Stateful. The record does not say which it is. A state may begin with letters and a zero
// by chance, so the name must have a package.
func snapshotType(state []byte) string {
	const maxTypeName = 256
	name, _, ok := bytes.Cut(state[:min(len(state), maxTypeName)], []byte{0})
	if !ok || bytes.IndexByte(name, '.') < 0 || !protoreflect.FullName(name).IsValid() {
		return ""
	}
	return string(name)
}

// Stores reports whether the shard has a message of a type.
func (st *State) Stores(t StoredType) bool {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for to, sends := range st.out.queues { // order: any match will do
		if to.Kind == t.Kind && slices.ContainsFunc(sends, func(s *durablepb.Send) bool { return s.GetType() == t.Name }) {
			return true
		}
	}
	if entities := st.kinds[t.Kind]; entities != nil {
		for _, slot := range entities.slots {
			for _, rec := range slot { // order: any match will do
				if rec.stores(t.Name) {
					return true
				}
			}
		}
	}
	return false
}

func (r *Record) stores(typeName string) bool {
	return snapshotType(r.State) == typeName ||
		slices.ContainsFunc(r.Events, func(ev Message) bool { return ev.Type == typeName }) ||
		slices.ContainsFunc(r.Timers, func(t *Timer) bool { return t.Msg.Type == typeName })
}

// TakeUnknownTypes returns the types that were stored since the last call and that the program
// lacks. Only the goroutine that applies commands may call it.
func (st *State) TakeUnknownTypes() (found map[StoredType]bool) {
	found, st.unknown.found = st.unknown.found, nil
	return found
}

// UnhostedKinds returns the kinds that have entities here and are not hosted.
func (st *State) UnhostedKinds(hosted func(kind string) bool) (names []string) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for name, t := range st.kinds { // order: up to the caller
		if t.count > 0 && !hosted(name) {
			names = append(names, name)
		}
	}
	if st.inRows {
		for name := range st.rows.entities { // order: up to the caller
			if !hosted(name.Kind) {
				names = append(names, name.Kind)
			}
		}
	}
	return names
}
