//go:build !purego

package flat_test

import (
	"reflect"
	"testing"
	"unsafe"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/remote/internal/flat"
	"github.com/pando-go/pando/remote/internal/flat/internal/kindspb"
)

func typeOf(m proto.Message) *flat.Type {
	return flat.TypeOf(reflect.TypeOf(m).Elem(), m.ProtoReflect().Descriptor())
}

func pointer(m proto.Message) unsafe.Pointer { return reflect.ValueOf(m).UnsafePointer() }

func TestTypeOf(t *testing.T) {
	for m, want := range map[proto.Message]bool{
		&kindspb.Kinds{}:       true,
		&kindspb.Hue{}:         true,
		&durationpb.Duration{}: true,
		wrapperspb.String(""):  true,
		&kindspb.Optional{}:    false,
		&kindspb.Repeated{}:    false,
		&kindspb.Nested{}:      false,
		&kindspb.Choice{}:      false,
		&kindspb.Far{}:         false,
	} {
		if got := typeOf(m) != nil; got != want {
			t.Errorf("%T: got flat %v, want %v", m, got, want)
		}
	}
}

func TestAppendMatchesProtoMarshal(t *testing.T) {
	for i, m := range messages() {
		want, err := proto.MarshalOptions{Deterministic: true}.MarshalAppend([]byte("before"), m)
		got, ok := typeOf(m).Append([]byte("before"), pointer(m))
		switch i {
		case 4, 5: // not UTF-8, unknown fields
			if _, sized := typeOf(m).Size(pointer(m)); sized || ok || string(got) != "before" {
				t.Errorf("%v: got %q, want it to be left to package proto", m, got)
			}
		default:
			size, sized := typeOf(m).Size(pointer(m))
			if !ok || err != nil || string(got) != string(want) || !sized || size != len(want)-len("before") {
				t.Errorf("%v: got %x of %d, want %x", m, got, size, want)
			}
		}
	}
}

func TestMatchLastEncodesLikeProto(t *testing.T) {
	var types flat.Types
	matched := 0
	for _, m := range append(messages(), durationpb.New(7), wrapperspb.String("text"), (*wrapperspb.BoolValue)(nil),
		&kindspb.Nested{Hue: &kindspb.Hue{Name: "red"}}) {
		want, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m)
		types.Append(nil, m)
		if again, ok := types.MatchLast(m); ok {
			matched++
			if got := again.Append(nil); string(got) != string(want) || again.Size != len(want) {
				t.Errorf("%T: got %x of size %d, want %x", m, got, again.Size, want)
			}
		}
	}
	if matched != 6 {
		t.Errorf("%d messages matched, want the 6 valid flat ones", matched)
	}
}

func FuzzRead(f *testing.F) {
	for _, m := range messages() {
		b, _ := proto.Marshal(m)
		f.Add(b)
		f.Add(append(b, b...))
	}
	f.Add([]byte("\x08\x80\x80\x80\x80\x80\x80\x80\x80\x80\x02")) // a varint of 65 bits
	f.Add([]byte("\x7a\x00\x72\x00"))                             // empty texts
	kinds := typeOf(&kindspb.Kinds{})
	f.Fuzz(func(t *testing.T, b []byte) {
		got, want := new(kindspb.Kinds), new(kindspb.Kinds)
		err := proto.Unmarshal(b, want)
		if !kinds.Read(b, unsafe.Pointer(got)) {
			return // which is allowed always, and must be where there is an error
		}
		if err != nil {
			t.Fatalf("%x: got %v, want %v", b, got, err)
		}
		if !reflect.DeepEqual(got.Raw, want.Raw) || !proto.Equal(got, want) && got.Small == got.Small && got.Large == got.Large {
			t.Errorf("%x: got %v, want %v", b, got, want)
		}
		again, ok := kinds.Append(nil, unsafe.Pointer(got))
		if canonical, _ := proto.Marshal(want); !ok || string(again) != string(canonical) {
			t.Errorf("%x: got %x, want %x", b, again, canonical)
		}
	})
}

// TestReadDecodesFlatMessagesWithoutFallback holds that what package proto writes is read here and not left to it.
func TestReadDecodesFlatMessagesWithoutFallback(t *testing.T) {
	for _, m := range messages()[:4] {
		b, err := proto.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		got := m.ProtoReflect().New().Interface()
		if !typeOf(m).Read(b, pointer(got)) || !proto.Equal(got, m) {
			t.Errorf("got %v, want %v", got, m)
		}
	}
}

func BenchmarkRead(b *testing.B) {
	m := &kindspb.Kinds{F64: 1 << 60, Raw: make([]byte, 53)}
	payload, err := proto.Marshal(m)
	if err != nil {
		b.Fatal(err)
	}
	b.Run("flat", func(b *testing.B) {
		b.ReportAllocs()
		kinds := typeOf(m)
		for b.Loop() {
			if !kinds.Read(payload, unsafe.Pointer(new(kindspb.Kinds))) {
				b.Fatal("left to package proto")
			}
		}
	})
	b.Run("proto", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if err := proto.Unmarshal(payload, new(kindspb.Kinds)); err != nil {
				b.Fatal(err)
			}
		}
	})
}

func BenchmarkAppend(b *testing.B) {
	m := &kindspb.Kinds{F64: 1 << 60, Raw: make([]byte, 53)}
	b.Run("flat", func(b *testing.B) {
		b.ReportAllocs()
		kinds := typeOf(m)
		var buf []byte
		for b.Loop() {
			buf, _ = kinds.Append(buf[:0], unsafe.Pointer(m))
		}
	})
	b.Run("proto", func(b *testing.B) {
		b.ReportAllocs()
		var buf []byte
		for b.Loop() {
			buf, _ = proto.MarshalOptions{}.MarshalAppend(buf[:0], m)
		}
	})
}
