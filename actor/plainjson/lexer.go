package plainjson

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"slices"
	"unicode/utf8"
)

// lexer reads the tokens of a JSON document, and accepts any input. Its methods skip leading white space. After
// one has reported a malformed token, the position is undefined.
type lexer struct {
	data      []byte
	pos       int
	unescaped []byte // the last string that had escapes
	extended  bool   // the document is in the format of [Append], and not standard JSON
}

// peek returns the next byte without consuming it, or 0 at the end.
func (l *lexer) peek() byte {
	for ; l.pos < len(l.data); l.pos++ {
		if c := l.data[l.pos]; c > ' ' || c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			return c
		}
	}
	return 0
}

func (l *lexer) atEnd() bool { return l.peek() == 0 && l.pos == len(l.data) }

// accept consumes c if it is next.
func (l *lexer) accept(c byte) bool {
	if l.peek() != c {
		return false
	}
	l.pos++
	return true
}

// acceptWord consumes word if it is next.
func (l *lexer) acceptWord(word string) bool {
	if l.peek() != word[0] || len(l.data)-l.pos < len(word) || string(l.data[l.pos:l.pos+len(word)]) != word {
		return false
	}
	l.pos += len(word)
	return true
}

// number consumes a number and returns it, or nil if it is malformed.
func (l *lexer) number() []byte {
	l.peek()
	start := l.pos
	l.either('-', '-')
	ok := l.either('0', '0') || l.digits()
	if ok && l.either('.', '.') {
		ok = l.digits()
	}
	if ok && l.either('e', 'E') {
		l.either('+', '-')
		ok = l.digits()
	}
	if !ok {
		return nil
	}
	return l.data[start:l.pos]
}

// either consumes a or b inside a token, where white space counts.
func (l *lexer) either(a, b byte) bool {
	if l.pos == len(l.data) || l.data[l.pos] != a && l.data[l.pos] != b {
		return false
	}
	l.pos++
	return true
}

// digits consumes the digits inside a token, and reports whether there were any.
func (l *lexer) digits() bool {
	start := l.pos
	for l.pos < len(l.data) && '0' <= l.data[l.pos] && l.data[l.pos] <= '9' {
		l.pos++
	}
	return l.pos > start
}

// text consumes a string and returns its value, which is valid until the next call. In standard JSON, it treats
// invalid UTF-8 and escaped surrogates as malformed; encoding/json writes neither.
func (l *lexer) text() (text []byte, ok bool) {
	if text, ok := l.plainText(); ok || l.peek() != '"' {
		return text, ok
	}
	start := l.pos
	if !l.skipString() {
		return nil, false
	}
	escaped := l.data[start+1 : l.pos-1]
	l.unescaped, ok = appendUnescaped(slices.Grow(l.unescaped[:0], len(escaped)), escaped)
	if !ok && l.extended { // a marshaler of the sender may have written surrogates
		var s string
		err := json.Unmarshal(l.data[start:l.pos], &s)
		return []byte(s), err == nil
	}
	return l.unescaped, ok && (l.extended || utf8.Valid(escaped))
}

// shortEscapes has the meanings of the escapes of two characters, by their second.
var shortEscapes = [256]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

// appendUnescaped decodes the contents of a string that skipString has accepted.
func appendUnescaped(text, escaped []byte) (_ []byte, ok bool) {
	for {
		i := bytes.IndexByte(escaped, '\\')
		if i < 0 {
			return append(text, escaped...), true
		}
		text, escaped = append(text, escaped[:i]...), escaped[i:]
		if c := shortEscapes[escaped[1]]; c != 0 { // skipString has seen that a character follows
			text, escaped = append(text, c), escaped[len(`\n`):]
		} else if r, ok := unicodeEscape(escaped); ok {
			text, escaped = utf8.AppendRune(text, r), escaped[len(`\u0000`):]
		} else {
			return nil, false
		}
	}
}

// unicodeEscape decodes the \u escape at the start of b, unless it is a surrogate.
func unicodeEscape(b []byte) (r rune, ok bool) {
	if len(b) < len(`\u0000`) || b[1] != 'u' {
		return 0, false
	}
	var code [2]byte
	_, err := hex.Decode(code[:], b[len(`\u`):len(`\u0000`)])
	r = rune(code[0])<<8 | rune(code[1])
	return r, err == nil && utf8.ValidRune(r)
}

// plainText is like text for a string without escapes. It consumes nothing else.
func (l *lexer) plainText() (text []byte, ok bool) {
	if l.peek() != '"' {
		return nil, false
	}
	text = l.data[l.pos+1:]
	n, ascii := literalLen(text)
	if n == len(text) || text[n] != '"' || !ascii && !l.extended && !utf8.Valid(text[:n]) {
		return nil, false
	}
	l.pos += n + len(`""`)
	return text[:n], true
}

// skipString consumes a string without validating its escapes or UTF-8. The next byte must be its opening quote.
func (l *lexer) skipString() bool {
	for i := l.pos + 1; i < len(l.data); i += len(`\n`) {
		n, _ := literalLen(l.data[i:])
		if i += n; i == len(l.data) || l.data[i] != '\\' {
			l.pos = i
			return l.either('"', '"')
		}
	}
	return false
}

// rawValue consumes a value without validating it. The value ends with the document, or before the first comma or
// closing bracket that is outside its strings and brackets.
func (l *lexer) rawValue() (text []byte, ok bool) {
	l.peek()
	start, depth := l.pos, 0
	for l.pos < len(l.data) {
		switch c := l.data[l.pos]; {
		case c == '"':
			if !l.skipString() {
				return nil, false
			}
			continue
		case depth == 0 && (c == ',' || c == '}' || c == ']'):
			return l.data[start:l.pos], l.pos > start
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
		l.pos++
	}
	return l.data[start:], depth == 0 && l.pos > start
}
