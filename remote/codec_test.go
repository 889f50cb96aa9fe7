package remote

import (
	"bytes"
	"testing"

	"github.com/pando-go/pando/actor"
)

// TestJSONEncodesTypeWithoutExportedFields: a message that is sent for its type alone may have fields that JSON does
// not show.
func TestJSONEncodesTypeWithoutExportedFields(t *testing.T) {
	type tick struct{ at int }
	codec := JSON(map[string]any{"tick": tick{}})
	b, err := codec.Append(nil, "tick", tick{1})
	if err != nil {
		t.Fatal(err)
	}
	if m, err := codec.Decode("tick", b); m != (tick{}) || err != nil {
		t.Errorf("got %#v, %v, want an empty tick", m, err)
	}
}

// TestFrozenBytes: on the wire it is a []byte. Only a large one is shared, since the buffer of a small
// payload is used again.
func TestFrozenBytes(t *testing.T) {
	for _, list := range [][]Codec{nil, {JSON(map[string]any{"raw": []byte{}})}} {
		cs := &codecs{list: list}
		for _, size := range []int{1, chunkBytes / 2, chunkBytes, chunkBytes + 1} {
			m := bytes.Repeat([]byte{7}, size)
			wantType, want, _ := cs.encode(nil, m)
			typ, got, err := cs.encode(nil, actor.FrozenBytes(m))
			if err != nil || typ != wantType || !bytes.Equal(got, want) {
				t.Fatalf("%d bytes: got %d of type %q, %v; want %d of type %q", size, len(got), typ, err, len(want), wantType)
			}
			if got, want := &got[0] == &m[0], list == nil && size > chunkBytes; got != want {
				t.Errorf("%d bytes, %d codecs: shared: got %v, want %v", size, len(list), got, want)
			}
		}
	}
}
