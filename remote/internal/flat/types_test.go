package flat_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/remote/internal/flat"
	"github.com/pando-go/pando/remote/internal/flat/internal/kindspb"
)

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
		if again, ok := types.MatchLast(m); ok {
			if got := again.Append(nil); string(got) != string(want) || again.Size != len(want) {
				t.Errorf("%T again: got %x of %d, want %x", m, got, again.Size, want)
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
