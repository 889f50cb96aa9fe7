package durable

import (
	"bytes"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// This file reports stored kinds and message types that the program lacks, before an entity needs
// them. A replica notes unknown types as it applies snapshots and commands, and the shell logs those
// that are still stored once the node has started.

// storedType is the type of an event, a snapshot, a timer or a send. The kind is that of the entity
// that will read it, and empty for a send to an actor that is not durable.
type storedType struct{ kind, name string }

// unknownTypes collects the types that a replica has stored and the program lacks. The shell's
// goroutine owns it.
type unknownTypes struct {
	found     map[storedType]bool // since the last report
	lastKnown string              // saves most lookups in the registry
}

// noteChange looks at the types in a change, whose result is rec.
func (u *unknownTypes) noteChange(ch *durablepb.Change, rec *record) {
	if rec != nil && (ch.GetReplace() || ch.GetFolds() > 0) {
		u.note(ch.GetKind(), snapshotType(rec.state))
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
	if name == "" || name == u.lastKnown {
		return
	}
	if _, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name)); err == nil {
		u.lastKnown = name
		return
	}
	if u.found == nil {
		u.found = map[storedType]bool{}
	}
	u.found[storedType{kind, name}] = true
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

// reportUnknownStored logs each stored kind and type that the program lacks, once. It runs periodically.
func (sh *shell) reportUnknownStored() {
	if !sh.startupDone.Load() { // the logs may still delete what the snapshots have
		return
	}
	byKind := map[string][]string{} // a line for each type would exceed the log's limit after a package is renamed
	for shard := range sh.locals {
		r := sh.replica(shard)
		if r == nil || len(r.unknown.found) == 0 && len(r.kinds) == r.hostedKinds {
			continue
		}
		sh.reportUnknownKinds(r)
		for t := range r.unknown.found { // order: sorted below
			if !sh.reportedUnknown[t] && r.stores(t) {
				sh.reportedUnknown[t] = true
				byKind[t.kind] = append(byKind[t.kind], t.name)
			}
		}
		r.unknown.found = nil
	}
	for kind, names := range byKind { // order: each is logged separately
		slices.Sort(names)
		sh.svc.log.Warn("stored message type is unknown to this program", "kind", kind, "types", strings.Join(names, ", "))
	}
}

func (sh *shell) reportUnknownKinds(r *replica) {
	r.hostedKinds = 0
	for name, entities := range r.kinds { // order: each is logged separately
		switch t := (storedType{kind: name}); {
		case sh.svc.kinds[name] != nil:
			r.hostedKinds++
		case entities.count > 0 && !sh.reportedUnknown[t]:
			sh.reportedUnknown[t] = true
			sh.svc.log.Warn("stored kind is not hosted by this program", "kind", name)
		}
	}
}

// stores reports whether the shard has a message of a type.
func (r *replica) stores(t storedType) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for to, sends := range r.out.queues { // order: any match will do
		if to.kind == t.kind && slices.ContainsFunc(sends, func(s *durablepb.Send) bool { return s.GetType() == t.name }) {
			return true
		}
	}
	if entities := r.kinds[t.kind]; entities != nil {
		for _, slot := range entities.slots {
			for _, rec := range slot { // order: any match will do
				if rec.stores(t.name) {
					return true
				}
			}
		}
	}
	return false
}

func (r *record) stores(typeName string) bool {
	return snapshotType(r.state) == typeName ||
		slices.ContainsFunc(r.events, func(ev event) bool { return ev.kind == typeName }) ||
		slices.ContainsFunc(r.timers, func(t *timer) bool { return t.msg.kind == typeName })
}
