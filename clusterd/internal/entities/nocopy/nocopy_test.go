package nocopy

import (
	"bytes"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

func marshalled(t testing.TB, m proto.Message) []byte {
	t.Helper()
	b, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func entries(sizes ...int) *raftpb.Message {
	m := &raftpb.Message{Term: new(uint64(3)), Commit: new(uint64(9))}
	for i, size := range sizes {
		m.Entries = append(m.Entries, &raftpb.Entry{Index: new(uint64(i)), Data: bytes.Repeat([]byte("x"), size)})
	}
	return m
}

func TestDecodingLeavesEntryDataInPlace(t *testing.T) {
	for name, c := range map[string]struct {
		sizes  []int
		around int // bytes of the buffer beside the message
		left   int // which entry
	}{
		"large":              {[]int{MinSize}, 100, 0},
		"between small ones": {[]int{10, MinSize, 10}, 0, 1},
		"small":              {[]int{MinSize - 10}, 0, -1},
		"one of two":         {[]int{MinSize, 4 * MinSize}, 0, -1},
		"in a larger buffer": {[]int{4 * MinSize}, MinSize, -1},
	} {
		want, got := entries(c.sizes...), new(raftpb.Message)
		b := marshalled(t, want)
		if err := Unmarshal(b, got, len(b)+c.around); err != nil || !proto.Equal(got, want) {
			t.Fatalf("%s: another message is read, error %v", name, err)
		}
		clear(b)
		for i, e := range got.Entries {
			if left := e.Data[0] == 0; left != (i == c.left) || left && cap(e.Data) > len(e.Data) {
				t.Errorf("%s: entry %d: left in place: %v, with %d bytes of %d", name, i, left, len(e.Data), cap(e.Data))
			}
		}
	}
}

// TestDeepNesting: without a limit a peer could overflow the stack, which ends the process.
func TestDeepNesting(t *testing.T) {
	m := entries(1 << 20)
	for range 2 * protowire.DefaultRecursionLimit {
		m = &raftpb.Message{Responses: []*raftpb.Message{m}}
	}
	if b := marshalled(t, m); Unmarshal(b, new(raftpb.Message), len(b)) == nil {
		t.Error("it was decoded")
	}
}

// FuzzUnmarshal holds it to proto.Unmarshal, with a few bytes counting as large.
func FuzzUnmarshal(f *testing.F) {
	b := marshalled(f, entries(1, 20, 1))
	f.Add(b, uint8(10))
	f.Add(b[:len(b)-1], uint8(10))
	f.Add(marshalled(f, &raftpb.Message{Responses: []*raftpb.Message{entries(20)}, Context: b}), uint8(10))
	f.Add([]byte{12<<3 | 2, 1, 9, 12<<3 | 2, 0}, uint8(0)) // the last one counts
	f.Add([]byte{15<<3 | 2, 1, 9, 1<<3 | 2, 0}, uint8(0))  // unknown, and of another type
	f.Fuzz(func(t *testing.T, b []byte, large uint8) {
		for _, got := range []proto.Message{new(raftpb.Message), new(descriptorpb.SourceCodeInfo)} { // with texts and packed lists
			want := proto.Clone(got)
			err, wanted := unmarshal(b, got, 1+int(large), 0), proto.Unmarshal(b, want)
			if (err == nil) != (wanted == nil) || err == nil && !proto.Equal(got, want) {
				t.Errorf("got %v, %v; want %v, %v", got, err, want, wanted)
			}
		}
	})
}
