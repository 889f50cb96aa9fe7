package protocodec

import (
	"bytes"
	"math"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// agreesWithProto reports whether the generated methods of a type and package proto read each other's encoding
// of every field, including those of nested messages. They do not if only one of the two files was regenerated, or
// if the generator has a defect that concerns one of the fields.
func agreesWithProto(typ protoreflect.MessageType) bool {
	for _, sample := range (sampler{}).samples(typ) {
		if !roundTrips(sample.Interface().(generated)) {
			return false
		}
	}
	return true
}

func roundTrips(m generated) bool {
	read, readGenerated := m.ProtoReflect().New().Interface(), m.ProtoReflect().New().Interface().(generated)
	written, err := proto.Marshal(m)
	if err != nil || readGenerated.UnmarshalVT(written) != nil {
		return false
	}
	written, ok := appendGenerated(nil, m)
	return ok && proto.Unmarshal(written, read) == nil && identical(read, m) && identical(readGenerated, m)
}

// identical is like proto.Equal, but also compares the signs of zeros. The maps of a sample have one entry, so its
// encoding is stable.
func identical(a, b proto.Message) bool {
	x, errA := proto.Marshal(a)
	y, errB := proto.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(x, y) && proto.Equal(a, b)
}

// sampler holds the message types whose fields have samples already.
type sampler map[protoreflect.FullName]bool

// samples returns messages that have one field each, and together cover a type and those that it contains.
func (s sampler) samples(typ protoreflect.MessageType) (samples []protoreflect.Message) {
	if s[typ.Descriptor().FullName()] {
		return nil
	}
	s[typ.Descriptor().FullName()] = true
	fields := typ.Descriptor().Fields()
	for i := range fields.Len() {
		samples = append(samples, s.fieldSamples(typ, fields.Get(i))...)
	}
	return samples
}

func (s sampler) fieldSamples(typ protoreflect.MessageType, f protoreflect.FieldDescriptor) (samples []protoreflect.Message) {
	zero, kind := typ.New().NewField(f), f.Kind()
	if f.IsList() {
		zero = zero.List().NewElement()
	} else if f.IsMap() {
		zero, kind = zero.Map().NewValue(), f.MapValue().Kind()
	}
	values := []protoreflect.Value{zero, nonZero(kind, zero)}
	switch kind {
	case protoreflect.FloatKind:
		values = append(values, protoreflect.ValueOfFloat32(float32(math.Copysign(0, -1))))
	case protoreflect.DoubleKind:
		values = append(values, protoreflect.ValueOfFloat64(math.Copysign(0, -1)))
	case protoreflect.MessageKind:
		if canHoldNil(f) {
			values = append(values, protoreflect.ValueOfMessage(zero.Message().Type().Zero()))
		}
		for _, nested := range s.samples(zero.Message().Type()) {
			values = append(values, protoreflect.ValueOfMessage(nested))
		}
	}
	for _, v := range values {
		m := typ.New()
		switch {
		case f.IsList():
			m.Mutable(f).List().Append(v)
		case f.IsMap():
			m.Mutable(f).Map().Set(nonZero(f.MapKey().Kind(), f.MapKey().Default()).MapKey(), v)
		default:
			m.Set(f, v)
		}
		samples = append(samples, m)
	}
	return samples
}

// canHoldNil reports whether a nil message in a field stands for an empty one, and not for its absence.
func canHoldNil(f protoreflect.FieldDescriptor) bool {
	return f.IsList() || f.IsMap() || f.ContainingOneof() != nil && !f.ContainingOneof().IsSynthetic()
}

// nonZero returns a value whose encoding differs between the kinds that share its Go type. For a message, it
// returns zero, which is an empty one.
func nonZero(kind protoreflect.Kind, zero protoreflect.Value) protoreflect.Value {
	if kind == protoreflect.EnumKind {
		return protoreflect.ValueOfEnum(1)
	}
	switch zero.Interface().(type) {
	case bool:
		return protoreflect.ValueOfBool(true)
	case int32:
		return protoreflect.ValueOfInt32(-3)
	case int64:
		return protoreflect.ValueOfInt64(-3 << 40)
	case uint32:
		return protoreflect.ValueOfUint32(3)
	case uint64:
		return protoreflect.ValueOfUint64(3 << 40)
	case float32:
		return protoreflect.ValueOfFloat32(0.1)
	case float64:
		return protoreflect.ValueOfFloat64(0.1)
	case string:
		return protoreflect.ValueOfString("text")
	case []byte:
		return protoreflect.ValueOfBytes([]byte{0xff})
	}
	return zero
}
