package wire

import (
	"errors"
	"reflect"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/unknownfields"
)

// TestLaterFieldsAreSkipped: a message means the same with fields that a later version
// adds, at any depth. One whose whole body is new is refused alone.
func TestLaterFieldsAreSkipped(t *testing.T) {
	for _, want := range messages {
		b, err := Append(nil, want)
		if err != nil {
			t.Fatal(err)
		}
		var p shardpb.Packet
		if err := proto.Unmarshal(b, &p); err != nil {
			t.Fatal(err)
		}
		unknownfields.Add(p.ProtoReflect())
		if b, err = proto.Marshal(&p); err != nil {
			t.Fatal(err)
		}
		if got, err := Decode(b); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("decoded %#v, %v, want %#v", got, err, want)
		}
	}
	body := protowire.AppendBytes(protowire.AppendTag(nil, 1000, protowire.BytesType), []byte("new"))
	if _, err := Decode(body); !errors.Is(err, ErrPacket) {
		t.Errorf("a new body: got %v, want %v", err, ErrPacket)
	}
}
