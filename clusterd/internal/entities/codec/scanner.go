package codec

import (
	"bytes"
	"encoding/json"
)

// scanner reads a JSON document, normally without allocating. It does not validate:
// json.Unmarshal must have decoded the document into the type of any schema that it is given.
type scanner struct {
	data []byte
	pos  int
}

// unknownDepth consumes a value, and returns the level of its deepest unknown field, or 0 if it has none.
func (s *scanner) unknownDepth(sc *schema) int {
	deepest := -1 // below this level
	visit := func(child *schema) {
		if child == nil {
			s.skip()
			deepest = max(deepest, 0)
		} else if depth := s.unknownDepth(child); depth > 0 {
			deepest = max(deepest, depth)
		}
	}
	sc = sc.structure()
	switch {
	case sc != nil && s.peek() == '[':
		for i := range s.elements {
			if sc.holds(i) {
				visit(sc.elem)
			} else {
				visit(nil)
			}
		}
	case sc != nil && s.peek() == '{':
		for _, name := range s.members {
			if f := sc.lookup(name); f != nil {
				visit(f.schema)
			} else {
				visit(sc.elem) // nil unless it is a map
			}
		}
	default:
		s.skip()
	}
	return deepest + 1
}

// members consumes an object. It yields the offset and the name of each member, whose value the caller
// must consume.
func (s *scanner) members(yield func(start int, name []byte) bool) {
	for s.pos++; s.peek() != '}'; {
		if start := s.pos; !yield(start, unquote(s.quoted())) {
			return
		}
	}
	s.pos++
}

// elements is like members, for an array.
func (s *scanner) elements(yield func(index int) bool) {
	s.pos++
	for i := 0; s.peek() != ']'; i++ {
		if !yield(i) {
			return
		}
	}
	s.pos++
}

// skip consumes a value and returns it.
func (s *scanner) skip() []byte {
	s.peek()
	for start, depth := s.pos, 0; ; {
		switch s.peek() {
		case '{', '[':
			s.pos, depth = s.pos+1, depth+1
		case '}', ']':
			s.pos, depth = s.pos+1, depth-1
		case '"':
			s.quoted()
		default:
			for s.pos < len(s.data) && !isSeparator(s.data[s.pos]) && s.data[s.pos] != '}' && s.data[s.pos] != ']' {
				s.pos++
			}
		}
		if depth == 0 {
			return s.data[start:s.pos]
		}
	}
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
