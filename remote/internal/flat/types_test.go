package flat_test

import (
	"math"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/remote/internal/flat"
	"github.com/pando-go/pando/remote/internal/flat/internal/kindspb"
)

// messages returns samples that together cover the extreme values of every field.
func messages() []proto.Message {
	unknown := &kindspb.Hue{Name: "known"}
	unknown.ProtoReflect().SetUnknown([]byte{0x78, 1})
	return []proto.Message{
		&kindspb.Kinds{},
		&kindspb.Kinds{
			Yes: true, I32: -1, I64: -1, U32: math.MaxUint32, U64: math.MaxUint64, S32: math.MinInt32, S64: math.MinInt64,
			F32: math.MaxUint32, F64: math.MaxUint64, Sf32: -1, Sf64: -1, Small: -0.5, Large: math.Inf(-1), Text: "tëxt", Raw: []byte("\xff\x00"),
		},
		&kindspb.Kinds{
			I32: math.MaxInt32, I64: math.MaxInt64, U32: 127, U64: 128, S32: 1, S64: -1,
			Small: float32(math.Copysign(0, -1)), Large: math.Copysign(0, -1), Text: string(make([]byte, 300)), Raw: make([]byte, 1000),
		},
		&kindspb.Hue{Name: "green", Colour: -7},
		&kindspb.Hue{Name: "\xff"},
		unknown,
	}
}

// traced is one Go type that is many types of messages.
type traced struct{ proto.Message }

// TestTypesWriteWhatPackageProtoWrites, whatever the message is: what is known of a
// generated type must not be taken for true of what wraps one.
func TestTypesWriteWhatPackageProtoWrites(t *testing.T) {
	var types flat.Types
	for _, m := range append(messages(), durationpb.New(7), wrapperspb.String("text"), (*wrapperspb.BoolValue)(nil),
		&kindspb.Nested{Hue: &kindspb.Hue{Name: "red"}}) {
		want, wantErr := proto.MarshalOptions{Deterministic: true}.Marshal(m)
		for _, msg := range []proto.Message{m, traced{m}, traced{m}, m} {
			name, got, err := types.Append(nil, msg)
			if name != string(m.ProtoReflect().Descriptor().FullName()) || (err != nil) != (wantErr != nil) || err == nil && string(got) != string(want) {
				t.Errorf("%T with %T: got %s %x %v, want %x %v", msg, m, name, got, err, want, wantErr)
			}
		}
	}
}

// TestDecoderReadsWhatPackageProtoReads, and refuses what that refuses.
func TestDecoderReadsWhatPackageProtoReads(t *testing.T) {
	for _, m := range append(messages()[:4], durationpb.New(7), &kindspb.Nested{Hue: &kindspb.Hue{Name: "red"}}) {
		payload, err := proto.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		d := flat.NewDecoder(m.ProtoReflect().Type())
		for end := range len(payload) + 1 {
			want := m.ProtoReflect().New().Interface()
			wantErr := proto.Unmarshal(payload[:end], want)
			got, err := d.Decode(payload[:end])
			if (err != nil) != (wantErr != nil) || err == nil && !proto.Equal(got, want) {
				t.Errorf("%T, %d of %d bytes: got %v, %v, want %v, %v", m, end, len(payload), got, err, want, wantErr)
			}
		}
	}
}
