package wire

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/membership/wire/wirepb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/unknownfields"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestLaterFieldsAreSkipped: a packet of each body means the same with fields that a
// later version adds, at any depth.
func TestLaterFieldsAreSkipped(t *testing.T) {
	f := filler{rand.New(rand.NewPCG(5, 6))}
	for range 5 {
		for _, want := range f.packets() {
			payload, err := Append(nil, want)
			if err != nil {
				t.Fatal(err)
			}
			var pb wirepb.Packet
			if err := proto.Unmarshal(payload, &pb); err != nil {
				t.Fatal(err)
			}
			unknownfields.Add(pb.ProtoReflect())
			if payload, err = proto.Marshal(&pb); err != nil {
				t.Fatal(err)
			}
			got, err := Decode(want.From, payload)
			if err != nil {
				t.Fatalf("%s: %v", bodyName(want), err)
			}
			if diff := cmp.Diff(want, got, onWire); diff != "" {
				t.Fatalf("%s: sent (-) and got (+):\n%s", bodyName(want), diff)
			}
		}
	}
}

// TestLaterBodyIsToldApart: it is no malformed packet, and costs nothing but itself.
func TestLaterBodyIsToldApart(t *testing.T) {
	payload := protowire.AppendBytes(protowire.AppendTag(nil, 1000, protowire.BytesType), []byte("new"))
	if _, err := Decode(member.Node{Address: "a:1", UID: 1}, payload); !errors.Is(err, ErrUnknownBody) {
		t.Errorf("got %v, want %v", err, ErrUnknownBody)
	}
}
