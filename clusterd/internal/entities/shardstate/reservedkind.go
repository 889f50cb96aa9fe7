package shardstate

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
)

// ReservedKind returns a kind that has [TypedPrefix] but was stored by a durable behavior, or "". Rows
// cannot hold such a kind. declared reports whether the program has a typed kind of that name.
func (st *State) ReservedKind(declared func(kind string) bool) string {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for kind, t := range st.kinds { // order: any match will do
		if IsTyped(kind) && t.storedByBehavior(declared(kind)) {
			return kind
		}
	}
	return ""
}

func (t *table) storedByBehavior(declaredTyped bool) bool {
	for _, slot := range t.slots {
		for _, r := range slot { // order: any match will do
			if len(r.Events)+len(r.staged) > 0 || !declaredTyped && mayBeBehaviorState(r.State) {
				return true
			}
		}
	}
	return false
}

// mayBeBehaviorState recognizes snapshots and protobuf messages. A typed state begins with its version,
// which is not a valid tag below 8. With a higher version, a false match only postpones the conversion.
func mayBeBehaviorState(state []byte) bool {
	return len(state) > 0 && (snapshotType(state) != "" || proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(state, new(emptypb.Empty)) == nil)
}
