//go:build !purego

package flat

import (
	"reflect"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Type is the layout of a message with only singular scalar fields.
type Type struct {
	fields  []field    // by number; the first is a placeholder of kindNone
	byTag   [128]uint8 // index in fields by tag
	unknown uintptr    // offset of the unknown fields
}

type field struct {
	offset uintptr
	kind   kind
	tag    byte // number and wire type
}

// kind determines a field's encoding and its Go type.
type kind uint8

const (
	kindNone    kind = iota
	kindBool         // bool
	kindInt32        // int32, as a varint of 64 bits
	kindUint32       // uint32
	kindInt64        // int64 or uint64
	kindSint32       // int32
	kindSint64       // int64
	kindFixed32      // any number of 32 bits
	kindFixed64      // any number of 64 bits
	kindString       // string, which is UTF-8
	kindBytes        // []byte
)

// kinds maps each protobuf kind to its kind here, its wire type and its Go kind.
var kinds = map[protoreflect.Kind]struct {
	kind
	wire protowire.Type
	in   reflect.Kind
}{
	protoreflect.BoolKind:     {kindBool, protowire.VarintType, reflect.Bool},
	protoreflect.EnumKind:     {kindInt32, protowire.VarintType, reflect.Int32},
	protoreflect.Int32Kind:    {kindInt32, protowire.VarintType, reflect.Int32},
	protoreflect.Uint32Kind:   {kindUint32, protowire.VarintType, reflect.Uint32},
	protoreflect.Int64Kind:    {kindInt64, protowire.VarintType, reflect.Int64},
	protoreflect.Uint64Kind:   {kindInt64, protowire.VarintType, reflect.Uint64},
	protoreflect.Sint32Kind:   {kindSint32, protowire.VarintType, reflect.Int32},
	protoreflect.Sint64Kind:   {kindSint64, protowire.VarintType, reflect.Int64},
	protoreflect.Fixed32Kind:  {kindFixed32, protowire.Fixed32Type, reflect.Uint32},
	protoreflect.Sfixed32Kind: {kindFixed32, protowire.Fixed32Type, reflect.Int32},
	protoreflect.FloatKind:    {kindFixed32, protowire.Fixed32Type, reflect.Float32},
	protoreflect.Fixed64Kind:  {kindFixed64, protowire.Fixed64Type, reflect.Uint64},
	protoreflect.Sfixed64Kind: {kindFixed64, protowire.Fixed64Type, reflect.Int64},
	protoreflect.DoubleKind:   {kindFixed64, protowire.Fixed64Type, reflect.Float64},
	protoreflect.StringKind:   {kindString, protowire.BytesType, reflect.String},
	protoreflect.BytesKind:    {kindBytes, protowire.BytesType, reflect.Slice},
}

// maxNumber is the highest field number whose tag takes one byte.
const maxNumber = 15

// TypeOf returns the type of a message whose struct is t, nil if it is not flat. The
// struct must be one that protoc-gen-go has generated, and have nothing in it that
// is not expected.
func TypeOf(t reflect.Type, d protoreflect.MessageDescriptor) *Type {
	if t.Kind() != reflect.Struct || d.ExtensionRanges().Len() > 0 || d.Fields().Len() > maxNumber {
		return nil
	}
	var at [maxNumber + 1]field
	var f Type
	known := 0
	for i := range t.NumField() {
		sf := t.Field(i)
		switch {
		case sf.Name == "state" || sf.Name == "sizeCache":
			known++
		case sf.Name == "unknownFields" && sf.Type.Kind() == reflect.Slice:
			f.unknown = sf.Offset
			known++
		default:
			n := fieldNumber(sf)
			if n < 1 || n > maxNumber || at[n].kind != kindNone {
				return nil
			}
			at[n] = fieldOf(sf, d.Fields().ByNumber(n))
			if at[n].kind == kindNone {
				return nil
			}
		}
	}
	if known != 3 || t.NumField() != known+d.Fields().Len() {
		return nil
	}
	f.fields = []field{{}}
	for _, a := range at {
		if a.kind != kindNone {
			f.byTag[a.tag] = uint8(len(f.fields))
			f.fields = append(f.fields, a)
		}
	}
	return &f
}

// fieldNumber is the number of the protobuf field that is kept in a field of the struct,
// 0 if there is none.
func fieldNumber(sf reflect.StructField) protowire.Number {
	parts := strings.Split(sf.Tag.Get("protobuf"), ",")
	if len(parts) < 2 {
		return 0
	}
	n, _ := strconv.Atoi(parts[1]) // 0 if it is not a number
	return protowire.Number(n)
}

// fieldOf returns kindNone for a field that is not a single number or text, or that can be absent.
func fieldOf(sf reflect.StructField, d protoreflect.FieldDescriptor) field {
	if d == nil || d.IsList() || d.IsMap() || d.HasPresence() {
		return field{}
	}
	k, ok := kinds[d.Kind()]
	if !ok || sf.Type.Kind() != k.in || k.in == reflect.Slice && sf.Type.Elem().Kind() != reflect.Uint8 {
		return field{}
	}
	return field{offset: sf.Offset, kind: k.kind, tag: byte(protowire.EncodeTag(d.Number(), k.wire))}
}
