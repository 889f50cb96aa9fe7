package protocodec

import (
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// maxDepth is the deepest nesting that is left to generated methods.
const maxDepth = 100

// layout says which fields of an encoded message are strings or messages. The layouts of recursive types form
// cycles.
type layout struct {
	low      [32]*layout // by field number
	high     map[protowire.Number]*layout
	complete bool
}

// text stands for a string in the place of a message's layout.
var text = new(layout)

// accepts reports whether b is a well-formed message of at most maxDepth levels, whose strings are UTF-8.
func (l *layout) accepts(b []byte, depth int) bool {
	for len(b) > 0 {
		var field *layout
		var value []byte
		var n int
		if isShortBytes(b) {
			n = 2 + int(b[1])
			field, value = l.low[b[0]>>3], b[2:n]
		} else if field, value, n = l.consume(b); n < 0 {
			return false
		}
		switch field {
		case nil:
		case text:
			if !utf8.Valid(value) {
				return false
			}
		default:
			if depth+1 >= maxDepth || !field.accepts(value, depth+1) {
				return false
			}
		}
		b = b[n:]
	}
	return true
}

// isShortBytes reports whether b starts with a whole field whose tag and length take one byte each, as most do.
func isShortBytes(b []byte) bool {
	return len(b) >= 2 && b[0]&0x87 == byte(protowire.BytesType) && b[1] < 0x80 && 2+int(b[1]) <= len(b)
}

// consume parses the first field of b. It returns the layout and value of a string or message, and the length of the
// field, which is negative if it is malformed.
func (l *layout) consume(b []byte) (field *layout, value []byte, n int) {
	number, typ, tagLen := protowire.ConsumeTag(b)
	if tagLen < 0 {
		return nil, nil, tagLen
	}
	switch field = l.field(number); {
	case field == nil:
		n = protowire.ConsumeFieldValue(number, typ, b[tagLen:])
	case typ == protowire.BytesType:
		value, n = protowire.ConsumeBytes(b[tagLen:])
	default:
		n = -1
	}
	if n < 0 {
		return nil, nil, n
	}
	return field, value, tagLen + n
}

func (l *layout) field(number protowire.Number) *layout {
	if int(number) < len(l.low) {
		return l.low[number]
	}
	return l.high[number]
}

// layoutBuilder builds the layouts of a message type and of the types that it contains.
type layoutBuilder struct {
	layouts     map[protoreflect.FullName]*layout
	recursive   bool // one of the types contains itself
	unsupported bool // one of the types has extensions or groups
}

func (b *layoutBuilder) build(d protoreflect.MessageDescriptor) *layout {
	if l := b.layouts[d.FullName()]; l != nil {
		b.recursive = b.recursive || !l.complete
		return l
	}
	l := &layout{high: map[protowire.Number]*layout{}}
	b.layouts[d.FullName()] = l
	b.unsupported = b.unsupported || d.ExtensionRanges().Len() > 0
	for i := range d.Fields().Len() {
		if f := d.Fields().Get(i); int(f.Number()) < len(l.low) {
			l.low[f.Number()] = b.buildField(f)
		} else {
			l.high[f.Number()] = b.buildField(f)
		}
	}
	l.complete = true
	return l
}

func (b *layoutBuilder) buildField(f protoreflect.FieldDescriptor) *layout {
	switch f.Kind() {
	case protoreflect.StringKind:
		return text
	case protoreflect.MessageKind: // also the entry of a map
		return b.build(f.Message())
	case protoreflect.GroupKind:
		b.unsupported = true
	}
	return nil
}
