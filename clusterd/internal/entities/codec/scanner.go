package codec

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
)

// scanner finds the parts of a JSON document that a schema has no place for.
// It makes one pass and normally allocates nothing. It does not validate:
// json.Unmarshal must have decoded the document into the schema's type.
type scanner struct {
	data          []byte
	pos           int
	unknownFields []byte // unknown top-level members, separated by commas
}

// value consumes a value and returns the relative path of its first nested
// unknown field, or "". A nil schema accepts anything.
func (s *scanner) value(sc *schema, top bool) string {
	if sc != nil && sc.typ.Kind() == reflect.Pointer {
		sc = sc.elem
	}
	if sc != nil && sc.unmarshals {
		sc = nil
	}
	switch s.peek() {
	case '{':
		return s.object(sc, top)
	case '[':
		return s.array(sc)
	case '"':
		s.quoted()
	default:
		for s.pos < len(s.data) && !isSeparator(s.data[s.pos]) && s.data[s.pos] != '}' && s.data[s.pos] != ']' {
			s.pos++
		}
	}
	return ""
}

func (s *scanner) object(sc *schema, top bool) (nested string) {
	for s.pos++; s.peek() != '}'; {
		nested = cmp.Or(nested, s.member(sc, top))
		if nested != "" && !top {
			sc = nil // one path is enough
		}
	}
	s.pos++
	return nested
}

func (s *scanner) member(sc *schema, top bool) string {
	start := s.pos
	key := s.quoted()
	if sc == nil {
		return s.value(nil, false)
	}
	if sc.typ.Kind() == reflect.Map {
		if path := s.value(sc.elem, false); path != "" {
			return fmt.Sprintf("[%s]%s", key, path)
		}
		return ""
	}
	name := unquote(key)
	if f := sc.lookup(name); f != nil {
		if path := s.value(f.schema, false); path != "" {
			return "." + f.name + path
		}
		return ""
	}
	s.value(nil, false)
	if !top {
		return "." + string(name)
	}
	if len(s.unknownFields) > 0 {
		s.unknownFields = append(s.unknownFields, ',')
	}
	s.unknownFields = append(s.unknownFields, s.data[start:s.pos]...)
	return ""
}

func (s *scanner) array(sc *schema) (nested string) {
	s.pos++
	for i := 0; s.peek() != ']'; i++ {
		if sc == nil || nested != "" {
			s.value(nil, false)
		} else if sc.typ.Kind() == reflect.Array && i >= sc.typ.Len() {
			// The decoder drops the elements that do not fit into a Go array.
			s.value(nil, false)
			nested = fmt.Sprintf("[%d]", i)
		} else if path := s.value(sc.elem, false); path != "" {
			nested = fmt.Sprintf("[%d]%s", i, path)
		}
	}
	s.pos++
	return nested
}

// quoted consumes a string and returns it with its quotes.
func (s *scanner) quoted() []byte {
	start := s.pos
	for s.pos++; s.data[s.pos] != '"'; s.pos++ {
		if s.data[s.pos] == '\\' {
			s.pos++
		}
	}
	s.pos++
	return s.data[start:s.pos]
}

// peek skips separators and returns the next byte without consuming it.
func (s *scanner) peek() byte {
	for isSeparator(s.data[s.pos]) {
		s.pos++
	}
	return s.data[s.pos]
}

func isSeparator(c byte) bool { return c <= ' ' || c == ',' || c == ':' }

func unquote(quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return quoted[1 : len(quoted)-1]
	}
	var text string
	_ = json.Unmarshal(quoted, &text) // the document is valid
	return []byte(text)
}
