package remote

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func TestAliasTypeDecodesAsTarget(t *testing.T) {
	const alias = "former.v1.Amount"
	want := wrapperspb.Int64(7)
	for range 2 { // it is idempotent
		if err := AliasType(alias, want); err != nil {
			t.Fatal(err)
		}
	}
	payload, err := proto.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	decoded, err := new(codecs).decoder(alias)(payload, false)
	if got, _ := decoded.(*wrapperspb.Int64Value); !proto.Equal(got, want) {
		t.Errorf("got %T %v, %v; want %v", decoded, decoded, err, want)
	}
	if err := AliasType(alias, wrapperspb.String("")); err == nil {
		t.Error("the alias got a second target")
	}
}

func TestAliasTypeRejectsBadArguments(t *testing.T) {
	for name, target := range map[string]proto.Message{
		"":                            wrapperspb.Int64(0),
		"*shop.Paid":                  wrapperspb.Int64(0),
		"former.v1.WithoutTarget":     nil,
		"google.protobuf.StringValue": wrapperspb.Int64(0),
		string(structpb.NullValue(0).Descriptor().FullName()): wrapperspb.Int64(0),
	} {
		if err := AliasType(name, target); err == nil {
			t.Errorf("AliasType(%q, %T) succeeded", name, target)
		}
	}
}
