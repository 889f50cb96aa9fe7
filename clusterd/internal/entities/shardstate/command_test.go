package shardstate

import (
	"bytes"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

func typedWrite(state []byte) *durablepb.Command {
	return &durablepb.Command{
		Run: 3, Seq: 300,
		Changes: []*durablepb.Change{{Kind: "typed:account", Id: "ada", Replace: true, State: state, Prior: &durablepb.Prior{HasState: true, StateBytes: 9, Version: 1}}},
		Ledger: &durablepb.LedgerChange{Time: -5, Receipts: []*durablepb.Receipt{
			{Outcome: &durablepb.Outcome{Status: durablepb.Outcome_OK, Result: []byte("result")}, Session: 1 << 63, Number: 7, Expiry: 1 << 62},
		}},
	}
}

// FuzzDecodeCommand compares DecodeCommand with proto.Unmarshal.
func FuzzDecodeCommand(f *testing.F) {
	write := Marshal(typedWrite([]byte("state")))
	other := Marshal(&durablepb.Command{
		Changes:   []*durablepb.Change{{}, {Delete: true, Timers: []*durablepb.Timer{{Name: "a"}, {Name: "b"}}, Sends: []*durablepb.Send{{Id: "bob"}}}},
		Ledger:    &durablepb.LedgerChange{Forget: 4, Receipts: []*durablepb.Receipt{{}, {Key: "key", Target: &durablepb.Target{Id: "ada"}}}},
		Confirmed: []*durablepb.Confirmed{{Number: 2}}, Convert: true,
	})
	both := slices.Concat(write, other)
	f.Add(Marshal(typedWrite(make([]byte, 10<<10))))
	f.Add(both)
	for i := range both {
		f.Add(both[:i])
		for _, bits := range []byte{1, 2, 8, 0x80} {
			damaged := bytes.Clone(both)
			damaged[i] ^= bits
			f.Add(damaged)
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		want := new(durablepb.Command)
		wantErr := proto.Unmarshal(data, want)
		got, err := DecodeCommand(data)
		if (err == nil) != (wantErr == nil) || err == nil && !proto.Equal(got, want) {
			t.Errorf("got %v, %v, want %v, %v", got, err, want, wantErr)
		}
	})
}

func TestDecodeCommandAllocations(t *testing.T) {
	data := Marshal(typedWrite([]byte("state")))
	const want = 7 // the command, the change with its kind, id and state, and the receipt with its result
	if got := testing.AllocsPerRun(100, func() { _, _ = DecodeCommand(data) }); got > want {
		t.Errorf("got %v allocations, want at most %d", got, want)
	}
}
