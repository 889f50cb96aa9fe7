package released

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	_ "github.com/pando-go/pando/examples/chat/chatpb"
	_ "github.com/pando-go/pando/examples/cql/cqlpb"
	_ "github.com/pando-go/pando/examples/kv/kvpb"
)

// TestFrames decodes what the release encoded: each message of each protocol, and of
// what is stored, with all its fields set. Each line has the message's name, its bytes,
// and its values by the numbers of their fields.
func TestFrames(t *testing.T) {
	forEachRelease(t, "frames.txt", recordFrames, checkFrames)
}

func checkFrames(t *testing.T, recorded []byte) {
	for line := range strings.Lines(string(recorded)) {
		name, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		frame, want, _ := strings.Cut(rest, " ")
		if isRemoved(name) {
			continue
		}
		mt, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		b, err := hex.DecodeString(frame)
		if err != nil {
			t.Fatal(err)
		}
		m := mt.New()
		if err := proto.Unmarshal(b, m.Interface()); err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := render(m); !matches(got, want) {
			t.Errorf("%s: got the values\n%s\nthe release wrote\n%s", name, got, want)
		}
	}
}

// anyValue is rendered for a removed field, whose type is no longer known.
const anyValue = "removed"

func matches(rendered, recorded string) bool {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(rendered), anyValue, ".+") + "$").MatchString(recorded)
}

func recordFrames(t *testing.T) []byte {
	var lines []string
	protoregistry.GlobalTypes.RangeMessages(func(mt protoreflect.MessageType) bool {
		d := mt.Descriptor()
		if !strings.HasPrefix(string(d.FullName()), "pando.") || d.IsMapEntry() {
			return true
		}
		for pick := range choices(d) {
			m := mt.New()
			fill(m, pick, 0)
			b, err := proto.MarshalOptions{Deterministic: true}.Marshal(m.Interface())
			if err != nil {
				t.Fatal(err)
			}
			lines = append(lines, fmt.Sprintf("%s %x %s\n", d.FullName(), b, render(m)))
		}
		return true
	})
	slices.Sort(lines)
	return []byte(strings.Join(lines, ""))
}

// choices is how many frames show every member of every oneof of a message.
func choices(d protoreflect.MessageDescriptor) int {
	most := 1
	for i := range d.Oneofs().Len() {
		most = max(most, d.Oneofs().Get(i).Fields().Len())
	}
	return most
}

// fill sets every field, and of a oneof the one picked, down to a depth.
func fill(m protoreflect.Message, pick, depth int) {
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if o := f.ContainingOneof(); o != nil && o.Fields().Get(pick%o.Fields().Len()) != f || f.Message() != nil && depth == 3 {
			continue
		}
		switch {
		case f.IsMap() && f.MapValue().Message() != nil:
			fill(m.Mutable(f).Map().Mutable(value(f.MapKey()).MapKey()).Message(), pick, depth+1)
		case f.IsMap():
			m.Mutable(f).Map().Set(value(f.MapKey()).MapKey(), value(f.MapValue()))
		case f.IsList() && f.Message() != nil:
			fill(m.Mutable(f).List().AppendMutable().Message(), pick, depth+1)
		case f.IsList():
			m.Mutable(f).List().Append(value(f))
		case f.Message() != nil:
			fill(m.Mutable(f).Message(), pick, depth+1)
		default:
			m.Set(f, value(f))
		}
	}
}

// value is one of a plain field. It shows the field's number, so that no two fields of
// a message have the same.
func value(f protoreflect.FieldDescriptor) protoreflect.Value {
	n := int(f.Number())
	switch f.Kind() {
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(true)
	case protoreflect.EnumKind:
		return protoreflect.ValueOfEnum(f.Enum().Values().Get(f.Enum().Values().Len() - 1).Number())
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		return protoreflect.ValueOfInt32(int32(-100 - n))
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		return protoreflect.ValueOfInt64(int64(-1000 - n))
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return protoreflect.ValueOfUint32(uint32(100 + n))
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return protoreflect.ValueOfUint64(uint64(1000 + n))
	case protoreflect.FloatKind:
		return protoreflect.ValueOfFloat32(float32(n) + 0.5)
	case protoreflect.DoubleKind:
		return protoreflect.ValueOfFloat64(float64(n) + 0.25)
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(fmt.Sprint("text", n))
	case protoreflect.BytesKind:
		return protoreflect.ValueOfBytes([]byte{0xff, byte(n)})
	}
	panic("no value of kind " + f.Kind().String())
}

// render returns the values of a message by the numbers of their fields.
func render(m protoreflect.Message) string {
	var fields []string
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		fields = append(fields, fmt.Sprintf("%05d:%s", f.Number(), show(f, v)))
		return true
	})
	for rest := m.GetUnknown(); len(rest) > 0; {
		number, _, size := protowire.ConsumeField(rest)
		value := "unknown"
		if d := m.Descriptor(); isRemoved(fmt.Sprint(d.FullName(), ":", number)) && d.ReservedRanges().Has(number) {
			value = anyValue
		}
		fields, rest = append(fields, fmt.Sprintf("%05d:%s", number, value)), rest[size:]
	}
	slices.Sort(fields)
	for i, f := range fields {
		fields[i] = strings.TrimLeft(f, "0")
	}
	return "{" + strings.Join(fields, " ") + "}"
}

func show(f protoreflect.FieldDescriptor, v protoreflect.Value) string {
	switch {
	case f.IsMap():
		var pairs []string
		v.Map().Range(func(k protoreflect.MapKey, x protoreflect.Value) bool {
			pairs = append(pairs, show(f.MapKey(), k.Value())+"="+show(f.MapValue(), x))
			return true
		})
		return strings.Join(pairs, ",")
	case f.IsList():
		var items []string
		for i := range v.List().Len() {
			items = append(items, one(f, v.List().Get(i)))
		}
		return "[" + strings.Join(items, ",") + "]"
	}
	return one(f, v)
}

func one(f protoreflect.FieldDescriptor, v protoreflect.Value) string {
	switch f.Kind() {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return render(v.Message())
	case protoreflect.StringKind, protoreflect.BytesKind:
		return fmt.Sprintf("%q", v.Interface())
	}
	return fmt.Sprint(v.Interface())
}
