package plainjson

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math"
	"reflect"
	"strings"
)

// listsSeparator precedes the field lists of a state. It is not valid anywhere in JSON.
const listsSeparator = '\x1e'

// AppendState appends the encoding of the state that v points to. Unlike [Append], it keeps the identity of pointers
// and maps, including cycles and pointers to the fields, elements or whole of the state. Slices, pointers into a
// []byte, and the contents of a type with its own marshaler are copied. After an error, it returns b unchanged.
//
// A state needs links if Append would split what it shares, or fail because of a cycle or a long chain of pointers.
// With onlyLinks, AppendState appends nothing for any other state.
//
// States with equal values and equal sharing have the same encoding, if their marshalers are deterministic. The stack
// that it needs is bounded. It fails for a slice that contains itself without a pointer or map in between.
//
// # Format
//
// The encoding is a document, the byte 0x1E, and a JSON array of field lists. Each list has the names of all fields
// of a struct type of which a field was omitted. It distinguishes an omitted field from one that the writer lacks.
//
// The document is that of Append, unless the state needs links. It is then a sequence of labeled values, of which the
// first is the state:
//
//		#0={"Seats":[#1={"Score":3}],"Turn":&1,"Bank":&2,"Pot":&2},#2={"Chips":9}
//
//	  - &N replaces each map that is not nil, and each such pointer to a type with a size. Labels are numbered in the
//	    order of their first occurrence.
//	  - #N= precedes the target, exactly once. One that is a field or element has its label in place. The others follow
//	    the state, in the order of their labels.
//	  - An embedded pointer, or an embedded struct with a label, is the member ^"Name": instead of its promoted fields.
//	  - The options of a tag do not apply to a value that has or may contain a link or a label.
func AppendState(b []byte, v any, onlyLinks bool) ([]byte, error) {
	s, state := schemaOf(reflect.TypeOf(v).Elem()), reflect.ValueOf(v).Elem()
	links := findLinks(s, state)
	if onlyLinks && links == nil {
		return b, nil
	}
	e := encoders.Get().(*encoder)
	*e = encoder{out: e.out[:0], isState: true, links: links}
	defer e.release()
	if !e.document(s, state) {
		return b, e.describe()
	}
	e.out = appendLists(append(e.out, listsSeparator), e.omitted)
	return append(b, e.out...), nil
}

// UnmarshalState reverses [AppendState], and also accepts the output of [Append]. The state may point into *v, so it
// must not be copied elsewhere. The rules of [Unmarshal] apply, except that an optional field counts as lacking if
// the field lists show that the writer's type lacks it.
//
// A type that cannot share a value, such as a struct that has replaced a pointer, gets a copy. Sharing a value among
// different types is an error, and so is an embedded struct with a link or label that the type lacks.
//
// It accepts any input. Its stack is bounded, and it decodes at most 64 KiB plus 16 times the length of data.
func UnmarshalState(data []byte, v any) (dropped string, err error) {
	document, lists := cutLists(data)
	d := decoder{data: document, extended: true, limit: math.MaxInt64, maxDepth: maxDepth}
	if lists != nil {
		if string(lists) != "[]" && !bytes.HasSuffix(lists, []byte("]]")) {
			return "", errMalformed
		}
		d.senderFields, d.links = &fieldLists{text: lists}, indexLinks(document, 64<<10)
	}
	if p := reflect.ValueOf(v); d.document(schemaOf(p.Type().Elem()), p.Elem()) {
		return d.dropped, nil
	}
	d.err = cmp.Or(d.err, errMalformed)
	return "", d.describe()
}

func cutLists(data []byte) (document, lists []byte) {
	document, lists, _ = bytes.Cut(data, []byte{listsSeparator})
	return document, lists
}

func appendLists(b []byte, structs []*schema) []byte {
	b = append(b, '[')
	for i, s := range structs {
		if i > 0 {
			b = append(b, ',')
		}
		separator := byte('[')
		for _, f := range s.fields {
			b, separator = append(append(b, separator), strings.TrimSuffix(f.key, ":")...), ','
		}
		b = append(b, ']')
	}
	return append(b, ']')
}

// fieldLists are the sender's field lists. They are parsed only if a field is dropped.
type fieldLists struct {
	text []byte
	// bits has a bit for each list that has a name, by the name in lower case. Beyond 64 lists the bits repeat, which
	// can only hide a rename.
	bits map[string]uint64
}

// mayOmit reports whether the sender may have omitted f from an object with another field. l is nil if the sender has
// written no lists.
func (l *fieldLists) mayOmit(f *field, other string) bool {
	if l == nil {
		return f.omitEmpty || f.omitZero
	}
	if l.bits == nil {
		l.parse()
	}
	return l.bits[strings.ToLower(f.name)]&l.bits[strings.ToLower(other)] != 0
}

func (l *fieldLists) parse() {
	var lists [][]string
	_ = json.Unmarshal(l.text, &lists) // malformed lists excuse no field
	l.bits = map[string]uint64{}
	for i, list := range lists {
		for _, name := range list {
			l.bits[strings.ToLower(name)] |= 1 << (i % 64)
		}
	}
}
