package shardstate

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

func fullState(ledger *durablepb.LedgerChange, changes ...*durablepb.Change) *State {
	st := New(0, slots.Count)
	st.Commit(&durablepb.Command{Run: 1, Seq: 1, Changes: changes, Ledger: ledger})
	return st
}

func TestOriginOfPrefixedKinds(t *testing.T) {
	const kind, message = "typed:k", "google.protobuf.StringValue"
	state := func(data string) *durablepb.Change {
		return &durablepb.Change{Kind: kind, Id: data, Replace: true, State: []byte(data)}
	}
	timer := func(typeName string) *durablepb.Change {
		return &durablepb.Change{Kind: kind, Id: "a", Timers: []*durablepb.Timer{{Name: "t", Seq: 1, Type: typeName}}}
	}
	send := func(typeName string) *durablepb.Change {
		return &durablepb.Change{Kind: "other", Id: "a", Sends: []*durablepb.Send{{Number: 1, Kind: kind, Id: "b", Type: typeName}}}
	}
	stateful := state(string(Marshal(wrapperspb.Int64(7))))
	for name, c := range map[string]struct {
		shards []*durablepb.Change
		want   Origin
	}{
		"protobuf state":        {[]*durablepb.Change{stateful}, FromBehavior},
		"zero message":          {[]*durablepb.Change{state("")}, FromBehavior},
		"snapshot":              {[]*durablepb.Change{state(message + "\x00")}, FromBehavior},
		"events":                {[]*durablepb.Change{{Kind: kind, Id: "a", Events: []*durablepb.Event{{Type: "a.B"}}}}, FromBehavior},
		"timer with a message":  {[]*durablepb.Change{timer(message)}, FromBehavior},
		"send with a message":   {[]*durablepb.Change{send(message)}, FromBehavior},
		"timer with a method":   {[]*durablepb.Change{timer("cart.expire")}, FromUnknown},
		"send with a method":    {[]*durablepb.Change{send("add")}, FromUnknown},
		"typed JSON":            {[]*durablepb.Change{state("\x01{}")}, FromTyped},
		"typed protobuf":        {[]*durablepb.Change{state("\x01\x08\x07")}, FromTyped},
		"JSON that is protobuf": {[]*durablepb.Change{state("\x08{\"a\":\"" + strings.Repeat("x", 'a'-5) + "\"}")}, FromTyped},
		"typed in one shard":    {[]*durablepb.Change{stateful, state("\x01{}"), stateful}, FromTyped},
	} {
		kinds := PrefixedKinds{}
		for _, ch := range c.shards {
			kinds.Add(fullState(nil, ch))
		}
		if got, ok := kinds[kind]; !ok || got != c.want || len(kinds) != 1 || slices.Contains(kinds.Durable(), kind) != (got == FromBehavior) {
			t.Errorf("%s: got %v, want the origin %d", name, kinds, c.want)
		}
	}
}

func TestRenamingCoversEveryRecord(t *testing.T) {
	target := &durablepb.Target{Kind: "typed:old", Id: "a"}
	full := fullState(
		&durablepb.LedgerChange{Time: 1, Receipts: []*durablepb.Receipt{{Session: 1, Key: "k", Target: target, Expiry: 9, KeyExpiry: 9}}},
		&durablepb.Change{
			Kind: "typed:old", Id: "a", Replace: true, Taken: &durablepb.Taken{Shard: 1, Number: 5, Low: 2},
			Sends: []*durablepb.Send{{Number: 1, Kind: "typed:old", Id: "b"}, {Number: 2, Kind: "typed:other", Id: "b"}},
		},
	)
	const mentions = 5 // the entity, the send, the mark, the session and the key
	renamed := prototext.Format(renameKinds(full.Freeze().Message(), []string{"typed:old"}))
	if strings.Count(renamed, "typed~old") != mentions || strings.Contains(renamed, "typed:old") || !strings.Contains(renamed, "typed:other") {
		t.Errorf("got %s, want only typed:old renamed, %d times", renamed, mentions)
	}
	if original := prototext.Format(full.Freeze().Message()); strings.Count(original, "typed:old") != mentions {
		t.Errorf("the original state has changed: %s", original)
	}
}
