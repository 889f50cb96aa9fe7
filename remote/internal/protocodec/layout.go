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
		number, typ, n := protowire.ConsumeTag(b)
		if n < 0 {
			return false
		}
		b = b[n:]
		if field := l.field(number); field == nil {
			n = protowire.ConsumeFieldValue(number, typ, b)
		} else {
			var value []byte
			if value, n = protowire.ConsumeBytes(b); typ != protowire.BytesType || !field.acceptsValue(value, depth+1) {
				return false
			}
		}
		if n < 0 {
			return false
		}
		b = b[n:]
	}
	return true
}

func (l *layout) acceptsValue(value []byte, depth int) bool {
	if l == text {
		return utf8.Valid(value)
	}
	return depth < maxDepth && l.accepts(value, depth)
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
