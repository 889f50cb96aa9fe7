package codec

import (
	"encoding/json"
	"strings"
	"unicode/utf8"
)

// lexer reads the tokens of a JSON document. Unlike a [scanner], it takes any input. Its methods skip leading
// white space. After one has reported a malformed token, the position is undefined.
type lexer struct {
	data []byte
	pos  int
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

// text consumes a string and returns its value, which may share memory with the document.
func (l *lexer) text() (text []byte, ok bool) {
	if text, ok := l.plainText(); ok || l.peek() != '"' {
		return text, ok
	}
	start := l.pos
	if !l.skipString() {
		return nil, false
	}
	quoted := l.data[start:l.pos]
	if text, ok := unescape(quoted[1 : len(quoted)-1]); ok {
		return text, true
	}
	var decoded string
	err := json.Unmarshal(quoted, &decoded)
	return []byte(decoded), err == nil
}

// unescape decodes the contents of a string, if they are valid UTF-8 and have only escapes of two characters.
func unescape(escaped []byte) (text []byte, ok bool) {
	const letters, meanings = `"\/bfnrt`, "\"\\/\b\f\n\r\t"
	text = make([]byte, 0, len(escaped))
	for i := 0; i < len(escaped); i++ {
		c := escaped[i]
		if c < ' ' {
			return nil, false
		}
		if c == '\\' {
			i++ // skipString has seen that a character follows
			letter := strings.IndexByte(letters, escaped[i])
			if letter < 0 {
				return nil, false
			}
			c = meanings[letter]
		}
		text = append(text, c)
	}
	return text, utf8.Valid(escaped)
}

// plainText is like text for a string of valid UTF-8 without escapes. It consumes nothing else.
func (l *lexer) plainText() (text []byte, ok bool) {
	if l.peek() != '"' {
		return nil, false
	}
	text = l.data[l.pos+1:]
	var union byte // of all bytes, to recognize ASCII
	for i, c := range text {
		if c == '"' && (union < utf8.RuneSelf || utf8.Valid(text[:i])) {
			l.pos += i + len(`""`)
			return text[:i], true
		}
		if c == '"' || c == '\\' || c < ' ' {
			break
		}
		union |= c
	}
	return nil, false
}

// skipString consumes a string without validating it. The next byte must be its opening quote.
func (l *lexer) skipString() bool {
	for i := l.pos + 1; i < len(l.data); i++ {
		switch l.data[i] {
		case '\\':
			i++
		case '"':
			l.pos = i + 1
			return true
		}
	}
	return false
}

// rawValue consumes the value of a member or an element, without validating it. The value ends before the
// first comma or closing bracket that is outside its strings and brackets.
func (l *lexer) rawValue() (text []byte, ok bool) {
	l.peek()
	for start, depth := l.pos, 0; l.pos < len(l.data); {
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
	return nil, false
}
