package wire

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/pando-go/pando/seedjoin/member"
)

// Each message has the same fields in its Go struct as in its protobuf definition, so one table per message
// type, built once, drives both encoding and decoding. The two forms differ only as follows:
//
//   - Names may differ in case and underscores.
//   - A nested message may be a struct or a pointer. A zero value is omitted, except in a list.
//   - An enumeration is a byte in memory and a varint on the wire.
//   - The newer fields of member.Info are encoded as a pair in its Meta: see [member.Info.Pairs].

// layout holds the fields of one message type, indexed by field number. Unused numbers have a zero field.
type layout []field

// field describes one field of a message. For a list, wireType, goType and message describe the elements.
type field struct {
	name     protoreflect.FullName
	number   protowire.Number
	wireType protowire.Type
	goType   reflect.Type // for a pointer, the type that it points to
	index    []int        // its path in the struct, for FieldByIndex
	list     bool
	maxCount int    // the maximum length of a list
	maxLen   int    // the maximum length of each string, in bytes
	message  layout // nil unless the field is a message
}

// nestedFields maps the fields that are in a nested struct in memory to their paths.
var nestedFields = map[protoreflect.FullName]string{
	"pando.clusterd.v1.Join.min_version": "Versions.Min",
	"pando.clusterd.v1.Join.max_version": "Versions.Max",
}

func layoutOf(md protoreflect.MessageDescriptor, t reflect.Type) layout {
	l := layout{}
	for i := range md.Fields().Len() {
		fd := md.Fields().Get(i)
		if fd.ContainingOneof() != nil {
			continue // a packet's body is encoded separately
		}
		name := cmp.Or(nestedFields[fd.FullName()], strings.ReplaceAll(string(fd.Name()), "_", ""))
		var index []int
		in := t
		for part := range strings.SplitSeq(name, ".") {
			at, ok := in.FieldByNameFunc(func(s string) bool { return strings.EqualFold(s, part) })
			if !ok {
				panic(fmt.Sprintf("wire: %v has no %s", t, fd.FullName()))
			}
			index, in = append(index, at.Index...), at.Type
		}
		f := fieldOf(fd, in)
		f.index = index
		l = append(l, make(layout, max(0, int(f.number)+1-len(l)))...)
		l[f.number] = *f
	}
	return l
}

// fieldOf returns the description of a protobuf field whose Go type is t.
func fieldOf(fd protoreflect.FieldDescriptor, t reflect.Type) *field {
	f := &field{name: fd.FullName(), number: fd.Number(), list: fd.IsList(), maxCount: limit(fd), maxLen: limit(fd)}
	if f.list {
		t, f.maxLen = t.Elem(), maxString
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	f.goType = t
	switch fd.Kind() {
	case protoreflect.MessageKind:
		f.wireType, f.message = protowire.BytesType, layoutOf(fd.Message(), t)
	case protoreflect.StringKind, protoreflect.BytesKind:
		f.wireType = protowire.BytesType
	case protoreflect.Fixed64Kind:
		f.wireType = protowire.Fixed64Type
	default:
		f.wireType = protowire.VarintType
	}
	return f
}

// budget is how many more messages a packet may contain.
type budget int

func (b *budget) spend() error {
	*b--
	if *b < 0 {
		return fmt.Errorf("%w: more than %d messages in a packet", ErrTooLarge, maxMessages)
	}
	return nil
}

var infoType = reflect.TypeFor[member.Info]()

func (l layout) append(dst []byte, v reflect.Value, remaining *budget) ([]byte, error) {
	if err := remaining.spend(); err != nil {
		return dst, err
	}
	if v.Type() == infoType {
		info := *v.Addr().Interface().(*member.Info)
		info.Meta = info.Pairs()
		v = reflect.ValueOf(&info).Elem()
	}
	var err error
	for i := range l {
		if f := &l[i]; f.number != 0 && err == nil {
			dst, err = f.append(dst, v.FieldByIndex(f.index), remaining)
		}
	}
	return dst, err
}

func (f *field) append(dst []byte, v reflect.Value, remaining *budget) (_ []byte, err error) {
	switch {
	case v.IsZero():
		return dst, nil
	case !f.list:
		return f.appendOne(dst, v, remaining)
	case v.Len() > f.maxCount:
		return dst, f.tooMany()
	case f.wireType != protowire.BytesType: // numbers are packed
		dst = append(protowire.AppendTag(dst, f.number, protowire.BytesType), 0)
		begin := len(dst)
		for i := range v.Len() {
			dst = f.appendNumber(dst, v.Index(i))
		}
		return patchLength(dst, begin), nil
	}
	for i := 0; i < v.Len() && err == nil; i++ {
		dst, err = f.appendOne(dst, v.Index(i), remaining)
	}
	return dst, err
}

func (f *field) tooMany() error {
	return fmt.Errorf("%w: more than %d %s", ErrTooLarge, f.maxCount, f.name)
}

// appendOne appends one value, preceded by its tag.
func (f *field) appendOne(dst []byte, v reflect.Value, remaining *budget) ([]byte, error) {
	dst = protowire.AppendTag(dst, f.number, f.wireType)
	switch {
	case f.wireType != protowire.BytesType:
		return f.appendNumber(dst, v), nil
	case f.message != nil:
		dst = append(dst, 0)
		begin := len(dst)
		dst, err := f.message.append(dst, reflect.Indirect(v), remaining)
		return patchLength(dst, begin), err
	case v.Kind() == reflect.Array:
		return protowire.AppendBytes(dst, v.Bytes()), nil
	}
	return protowire.AppendString(dst, v.String()), f.checkString(v.String())
}

func (f *field) checkString(s string) error {
	switch {
	case len(s) > f.maxLen:
		return fmt.Errorf("%w: %s of %d bytes, at most %d", ErrTooLarge, f.name, len(s), f.maxLen)
	case !utf8.ValidString(s):
		return fmt.Errorf("%w: %s is not valid UTF-8", ErrMalformed, f.name)
	}
	return nil
}

func (f *field) appendNumber(dst []byte, v reflect.Value) []byte {
	switch {
	case f.wireType == protowire.Fixed64Type:
		return protowire.AppendFixed64(dst, v.Uint())
	case v.Kind() == reflect.Bool:
		return protowire.AppendVarint(dst, protowire.EncodeBool(v.Bool()))
	case v.CanInt():
		return protowire.AppendVarint(dst, uint64(v.Int()))
	}
	return protowire.AppendVarint(dst, v.Uint())
}

// patchLength writes the length of dst[begin:] into the byte reserved before it, and widens that if
// the varint is longer.
func patchLength(dst []byte, begin int) []byte {
	length := uint64(len(dst) - begin)
	dst[begin-1] = byte(length)
	if length < 0x80 {
		return dst
	}
	return slices.Replace(dst, begin-1, begin, protowire.AppendVarint(nil, length)...)
}

// consumeField parses the first field of an encoded message. value has no length prefix.
func consumeField(b []byte) (number protowire.Number, wireType protowire.Type, value, rest []byte, err error) {
	number, wireType, head := protowire.ConsumeTag(b)
	n := head
	if head >= 0 && wireType == protowire.BytesType {
		value, n = protowire.ConsumeBytes(b[head:])
	} else if head >= 0 {
		n = protowire.ConsumeFieldValue(number, wireType, b[head:])
		value = b[head : head+max(n, 0)]
	}
	if n < 0 {
		return 0, 0, nil, nil, fmt.Errorf("%w: %w", ErrMalformed, protowire.ParseError(n))
	}
	return number, wireType, value, b[head+n:], nil
}

// field returns the field with the given number, or nil if it is unknown.
func (l layout) field(number protowire.Number) *field {
	if int(number) >= len(l) || l[number].number == 0 {
		return nil
	}
	return &l[number]
}

// decode fills v. It skips fields of unknown number or wire type, which a later version may send.
func (l layout) decode(v reflect.Value, b []byte, remaining *budget) error {
	if err := remaining.spend(); err != nil {
		return err
	}
	for len(b) > 0 {
		number, wireType, value, rest, err := consumeField(b)
		if err != nil {
			return err
		}
		if f := l.field(number); f != nil {
			if err := f.decode(v.FieldByIndex(f.index), wireType, value, remaining); err != nil {
				return err
			}
		}
		b = rest
	}
	if v.Type() == infoType {
		info := v.Addr().Interface().(*member.Info)
		info.SetPairs(info.Meta)
	}
	return nil
}

func (f *field) decode(v reflect.Value, wireType protowire.Type, value []byte, remaining *budget) error {
	switch {
	case f.list && wireType == protowire.BytesType && f.wireType != wireType: // packed
		for len(value) > 0 {
			n := protowire.ConsumeFieldValue(f.number, f.wireType, value)
			if n < 0 {
				return fmt.Errorf("%w: %w", ErrMalformed, protowire.ParseError(n))
			}
			if err := f.decodeNext(v, value[:n], remaining); err != nil {
				return err
			}
			value = value[n:]
		}
		return nil
	case f.wireType != wireType:
		return nil
	case f.list:
		return f.decodeNext(v, value, remaining)
	}
	return f.decodeOne(v, value, remaining)
}

// decodeNext adds an element to a list.
func (f *field) decodeNext(list reflect.Value, value []byte, remaining *budget) error {
	n := list.Len()
	if n >= f.maxCount {
		return f.tooMany()
	}
	list.Grow(1)
	list.SetLen(n + 1)
	return f.decodeOne(list.Index(n), value, remaining)
}

func (f *field) decodeOne(v reflect.Value, value []byte, remaining *budget) error {
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(f.goType))
		v = v.Elem()
	}
	switch {
	case f.wireType != protowire.BytesType:
		return f.decodeNumber(v, value)
	case f.message != nil:
		return f.message.decode(v, value, remaining)
	case v.Kind() == reflect.Array:
		if len(value) != 0 && len(value) != v.Len() {
			return fmt.Errorf("%w: %s has %d bytes, want %d", ErrMalformed, f.name, len(value), v.Len())
		}
		copy(v.Bytes(), value)
		return nil
	}
	v.SetString(string(value))
	return f.checkString(v.String())
}

func (f *field) decodeNumber(v reflect.Value, value []byte) error {
	var x uint64
	if f.wireType == protowire.Fixed64Type {
		x, _ = protowire.ConsumeFixed64(value)
	} else {
		x, _ = protowire.ConsumeVarint(value)
	}
	switch {
	case v.Kind() == reflect.Bool:
		v.SetBool(x != 0)
	case v.CanInt():
		v.SetInt(int64(x))
	case v.OverflowUint(x):
		return fmt.Errorf("%w: %s is %d", ErrMalformed, f.name, x)
	default:
		v.SetUint(x)
	}
	return nil
}
