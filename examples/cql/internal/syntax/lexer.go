package syntax

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Error is a syntax error.
type Error struct {
	Line, Column int // from 1 and from 0, as Cassandra counts
	Text         string
}

// Error returns the position and the text.
func (e *Error) Error() string { return fmt.Sprintf("line %d:%d %s", e.Line, e.Column, e.Text) }

type tokenKind int

const (
	end         tokenKind = iota
	word                  // a name or keyword, in lower case
	quoted                // "Name"
	punctuation           // punctuation
	literal
)

type token struct {
	kind tokenKind
	text string
	term Kind // of a literal
	at   int  // in the statement
}

// String is the token as errors show it.
func (t token) String() string {
	if t.kind == end {
		return "the end"
	}
	const most = 40
	text := t.text
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most], "") + "…"
	}
	return "'" + text + "'"
}

// lexer splits a statement into tokens, one at a time.
type lexer struct {
	text string
	at   int
}

func (l *lexer) errorf(at int, format string, args ...any) *Error {
	before := l.text[:at]
	return &Error{
		Line:   1 + strings.Count(before, "\n"),
		Column: utf8.RuneCountInString(before[1+strings.LastIndexByte(before, '\n'):]),
		Text:   fmt.Sprintf(format, args...),
	}
}

func (l *lexer) next() (token, error) {
	if err := l.space(); err != nil {
		return token{}, err
	}
	from, rest := l.at, l.text[l.at:]
	take := func(kind tokenKind, term Kind, n int) (token, error) {
		l.at += n
		return token{kind, rest[:n], term, from}, nil
	}
	switch {
	case rest == "":
		return token{at: from}, nil
	case rest[0] == '\'':
		return l.quote('\'', literal)
	case rest[0] == '"':
		return l.quote('"', quoted)
	case strings.HasPrefix(rest, "$$"):
		n := strings.Index(rest[2:], "$$")
		if n < 0 {
			return token{}, l.errorf(from, "unterminated text after $$")
		}
		l.at += n + 4
		return token{literal, rest[2 : 2+n], String, from}, nil
	case isUUID(rest):
		return take(literal, UUID, uuidLength)
	case isDigit(rest[0]) || rest[0] == '-' && len(rest) > 1 && isDigit(rest[1]):
		return l.number()
	case isLetter(rest[0]):
		n := span(rest, func(c byte) bool { return isLetter(c) || isDigit(c) || c == '_' })
		t, _ := take(word, None, n)
		t.text = strings.ToLower(t.text)
		return t, nil
	case strings.HasPrefix(rest, "<=") || strings.HasPrefix(rest, ">=") || strings.HasPrefix(rest, "!="):
		return take(punctuation, None, 2)
	case strings.IndexByte("(){}[],;.*=<>?:+-", rest[0]) >= 0:
		return take(punctuation, None, 1)
	}
	r, _ := utf8.DecodeRuneInString(rest)
	return token{}, l.errorf(from, "no viable alternative at character %q", r)
}

// space skips white space and comments.
func (l *lexer) space() error {
	for {
		rest := l.text[l.at:]
		l.at += span(rest, func(c byte) bool { return c == ' ' || c == '\t' || c == '\n' || c == '\r' })
		rest = l.text[l.at:]
		switch {
		case strings.HasPrefix(rest, "--") || strings.HasPrefix(rest, "//"):
			n := strings.IndexByte(rest, '\n')
			if n < 0 {
				n = len(rest)
			}
			l.at += n
		case strings.HasPrefix(rest, "/*"):
			n := strings.Index(rest[2:], "*/")
			if n < 0 {
				return l.errorf(l.at, "unterminated comment")
			}
			l.at += n + 4
		default:
			return nil
		}
	}
}

// quote reads quoted text. A doubled quote stands for one.
func (l *lexer) quote(mark byte, kind tokenKind) (token, error) {
	from, text := l.at, strings.Builder{}
	for l.at++; ; {
		n := strings.IndexByte(l.text[l.at:], mark)
		if n < 0 {
			return token{}, l.errorf(from, "unterminated text after %c", mark)
		}
		text.WriteString(l.text[l.at : l.at+n])
		l.at += n + 1
		if l.at == len(l.text) || l.text[l.at] != mark {
			return token{kind, text.String(), String, from}, nil
		}
		text.WriteByte(mark)
		l.at++
	}
}

func (l *lexer) number() (token, error) {
	from, rest := l.at, l.text[l.at:]
	if strings.HasPrefix(rest, "0x") || strings.HasPrefix(rest, "0X") {
		n := span(rest[2:], isHex)
		l.at += 2 + n
		return token{literal, rest[2 : 2+n], Blob, from}, nil
	}
	n := 1 + span(rest[1:], isDigit)
	term := Integer
	if n+1 < len(rest) && rest[n] == '.' && isDigit(rest[n+1]) {
		term, n = Float, n+1+span(rest[n+1:], isDigit)
	}
	if n < len(rest) && (rest[n] == 'e' || rest[n] == 'E') {
		digits := rest[n+1:]
		if digits != "" && (digits[0] == '+' || digits[0] == '-') {
			digits = digits[1:]
		}
		if more := span(digits, isDigit); more > 0 {
			term, n = Float, len(rest)-len(digits)+more
		}
	}
	l.at += n
	return token{literal, rest[:n], term, from}, nil
}

const uuidLength = 36

func isUUID(s string) bool {
	if len(s) < uuidLength || len(s) > uuidLength && (isHex(s[uuidLength]) || s[uuidLength] == '-') {
		return false
	}
	for i := range uuidLength {
		dash := i == 8 || i == 13 || i == 18 || i == 23
		if dash != (s[i] == '-') || !dash && !isHex(s[i]) {
			return false
		}
	}
	return true
}

func span(s string, of func(byte) bool) (n int) {
	for n < len(s) && of(s[n]) {
		n++
	}
	return n
}

func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func isHex(c byte) bool    { return isDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'f' }
