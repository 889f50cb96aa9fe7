package plainjson

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strconv"
)

// linkReader is the part of a [decoder] for a state with links. [AppendState] describes the format.
//
// A target is decoded when a link has revealed its type, so those of dropped fields are never read. It waits in a
// queue, which bounds the stack.
type linkReader struct {
	data   []byte
	labels map[int]*label
	commas map[int]int // the number of commas in a list, by its offset
	credit int         // how many more bytes may be read; a copy reads its bytes again

	queue   []linkUse  // the first link to each target that is still to be decoded
	waiting []linkUse  // pointers to fields and elements, which may not exist yet
	entries []mapEntry // entries that may contain such pointers
}

type label struct {
	offset int           // of its value
	inner  bool          // the value is the state, a field or an element
	target reflect.Value // the pointer or map, once it exists
}

// linkUse is a pointer or map that a link sets.
type linkUse struct {
	schema *schema
	value  reflect.Value
	label  *label
}

type mapEntry struct {
	in reflect.Value
	entrySpace
}

// indexLinks returns nil unless the document has links. The decoder finds any mistakes in it.
func indexLinks(document []byte, extraCredit int) *linkReader {
	if !bytes.HasPrefix(document, []byte("#0=")) {
		return nil
	}
	r := &linkReader{data: document, labels: map[int]*label{}, commas: map[int]int{}, credit: extraCredit + 16*len(document)}
	var open []int // the offsets of the brackets around the position
	for l := (lexer{data: document}); l.pos < len(document); {
		switch c, last := document[l.pos], len(open)-1; {
		case c == '"' && !l.skipString():
			return r
		case c == '"':
			continue
		case c == '#':
			if n := l.labelNumber(); l.accept('=') && r.labels[n] == nil {
				r.labels[n] = &label{offset: l.pos, inner: last >= 0 || n == 0}
			}
			continue
		case c == '[' || c == '{':
			open = append(open, l.pos)
		case last >= 0 && (c == ']' || c == '}'):
			open = open[:last]
		case last >= 0 && c == ',' && document[open[last]] == '[':
			r.commas[open[last]]++
		}
		l.pos++
	}
	return r
}

// labelNumber consumes a mark and its number. It returns -1 if that is malformed.
func (l *lexer) labelNumber() int {
	l.pos++
	n, err := strconv.Atoi(string(l.number()))
	if err != nil {
		return -1
	}
	return n
}

// read returns the text of a label's value, and charges it to the credit. l may be nil.
func (r *linkReader) read(l *label) (text []byte, ok bool) {
	if l == nil {
		return nil, false
	}
	text, ok = (&lexer{data: r.data, pos: l.offset}).rawValue()
	return text, ok && r.charge(text)
}

func (r *linkReader) charge(text []byte) bool {
	r.credit -= len(text)
	return r.credit >= 0
}

// document decodes a state, and then the targets of its links.
func (d *decoder) document(s *schema, v reflect.Value) bool {
	r := d.links
	if ok := d.value(s, v, 0); !ok || r == nil {
		return ok && d.atEnd()
	}
	for ok := d.atEnd() || d.accept(','); ; {
		switch {
		case !ok:
			return false
		case len(r.queue) > 0:
			next := r.queue[0]
			r.queue = r.queue[1:]
			ok = d.at(next.label, func() bool { return d.contents(next.schema, next.value) })
		case len(r.waiting) > 0: // a target that does not exist by now was in a dropped field
			next := r.waiting[0]
			r.waiting = r.waiting[1:]
			ok = d.resolve(next)
		default:
			for _, e := range r.entries {
				e.in.SetMapIndex(e.key, e.elem)
			}
			return true
		}
	}
}

// contents decodes the target of the pointer or map v.
func (d *decoder) contents(s *schema, v reflect.Value) bool {
	if v.Kind() == reflect.Map {
		return d.dictionary(s, v, 0)
	}
	return d.value(s.elem, v.Elem(), 0)
}

// at calls decode at a label's value, and returns to the current position.
func (d *decoder) at(l *label, decode func() bool) bool {
	if _, ok := d.links.read(l); !ok {
		return d.links.credit < 0 && d.check(errTooManyCopies)
	}
	defer func(pos int) { d.pos = pos }(d.pos)
	d.pos = l.offset
	return decode() && (d.atEnd() || d.peek() == ',' || l.inner)
}

// label consumes the label of v.
func (d *decoder) label(v reflect.Value) bool {
	l := d.links.labels[d.labelNumber()]
	switch {
	case l == nil || l.target.IsValid():
	case v.Kind() == reflect.Pointer: // the sender's type had the value itself here
		l.target = v
	default:
		l.target = v.Addr()
	}
	return d.accept('=')
}

// link consumes a link, and sets v now or later.
func (d *decoder) link(s *schema, v reflect.Value, depth int) bool {
	switch l := d.links.labels[d.labelNumber()]; {
	case l == nil:
		return false
	case !s.isLink:
		return d.at(l, func() bool { return d.value(s, v, depth) })
	case l.inner:
		d.links.waiting = append(d.links.waiting, linkUse{s, v, l})
		return true
	default:
		return d.resolve(linkUse{s, v, l})
	}
}

// resolve sets a pointer or map to its target, which it creates if necessary.
func (d *decoder) resolve(use linkUse) bool {
	s, l := use.schema, use.label
	if !l.target.IsValid() && !d.create(s, l) {
		return false
	}
	if !l.target.CanConvert(s.typ) {
		return d.check(fmt.Errorf("a %v and a %v cannot share a value", l.target.Type(), s.typ))
	}
	use.value.Set(l.target.Convert(s.typ))
	return true
}

// create makes the target of a label, and queues its contents.
func (d *decoder) create(s *schema, l *label) bool {
	switch {
	case s.custom: // only its unmarshaler can make such a map
		l.target = reflect.New(s.typ).Elem()
		return d.at(l, func() bool { return d.unusual(s, l.target, d.pos) })
	case s.typ.Kind() == reflect.Map:
		l.target = reflect.MakeMap(s.typ)
	default:
		l.target = reflect.New(s.elem.typ)
	}
	d.links.queue = append(d.links.queue, linkUse{s, l.target, l})
	return true
}

// embedded consumes the member that replaces the promoted fields of an embedded struct or pointer.
func (d *decoder) embedded(s *schema, v reflect.Value, seen *fieldSet, depth int) bool {
	i := slices.IndexFunc(s.members, func(f *field) bool { return f.embedded && d.acceptWord(f.key) })
	if i < 0 {
		d.pos++
		name, _ := d.text()
		return d.check(fmt.Errorf("the sender's type embeds %.100q, which is shared and which %v lacks", name, s.typ))
	}
	f := s.members[i]
	for _, promoted := range s.members[i+1:][:f.promotes] {
		if !promoted.embedded && !seen.add(promoted.position) {
			return false
		}
	}
	return d.field(f, v, depth)
}
