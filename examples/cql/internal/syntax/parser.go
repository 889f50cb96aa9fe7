package syntax

import (
	"errors"
	"fmt"
)

// ErrUnsupported is wrapped by errors about CQL features that this server lacks.
var ErrUnsupported = errors.New("not supported by this server")

// The limits of a statement.
const (
	MaxBindMarkers = 1<<16 - 1 // of ? and :name: the protocol counts them with 16 bits
	MaxTokens      = 1 << 18   // each token costs some hundred bytes of memory
)

// Parse reads a statement. The error is an *[Error], or wraps [ErrUnsupported].
func Parse(text string) (Statement, error) { return ParseWithin(text, func(int) error { return nil }) }

// The memory of a long statement is reserved in steps.
const (
	tokensPerStep = 1024
	tokenBytes    = 128
)

// ParseWithin is [Parse] with a memory budget. It calls reserve with a number of bytes as the statement
// grows, and stops with the error that reserve returns.
func ParseWithin(text string, reserve func(bytes int) error) (s Statement, err error) {
	p := &parser{lexer: lexer{text: text}, reserve: reserve}
	defer func() {
		switch fault := recover().(type) {
		case nil:
		case bailout:
			s, err = nil, fault.error
		default:
			panic(fault)
		}
	}()
	p.advance()
	s = p.statement()
	p.accept(";")
	if p.token.kind != end {
		p.fail("the end")
	}
	return s, nil
}

// parser is a recursive-descent parser. On an error it panics with a bailout, which Parse recovers.
type parser struct {
	lexer   lexer
	token   token // the next one
	markers int
	tokens  int
	reserve func(bytes int) error
}

type bailout struct{ error }

func (p *parser) stop(err error) { panic(bailout{err}) }

func (p *parser) advance() token {
	before := p.token
	p.tokens++
	if p.tokens > MaxTokens {
		p.unsupported(fmt.Sprintf("a statement of more than %d words", MaxTokens))
	}
	if p.tokens%tokensPerStep == 0 {
		if err := p.reserve(tokensPerStep * tokenBytes); err != nil {
			p.stop(err)
		}
	}
	next, err := p.lexer.next()
	if err != nil {
		p.stop(err)
	}
	p.token = next
	return before
}

// fail reports what was expected instead of the next token.
func (p *parser) fail(want string) {
	p.stop(p.lexer.errorf(p.token.at, "found %v where %s was expected", p.token, want))
}

func (p *parser) unsupported(what string) {
	p.stop(fmt.Errorf("%s: %w", what, ErrUnsupported))
}

// is reports whether the next token is this punctuation or unquoted word.
func (p *parser) is(text string) bool {
	return p.token.text == text && (p.token.kind == word || p.token.kind == punctuation)
}

func (p *parser) accept(text string) bool {
	if !p.is(text) {
		return false
	}
	p.advance()
	return true
}

// expect consumes the given tokens in order.
func (p *parser) expect(texts ...string) {
	for _, text := range texts {
		if !p.accept(text) {
			p.fail("'" + text + "'")
		}
	}
}

func (p *parser) name(what string) string {
	if p.token.kind != word && p.token.kind != quoted || p.token.text == "" {
		p.fail(what)
	}
	return p.advance().text
}

func (p *parser) table() (n Name) {
	n.Table = p.name("a table's name")
	if p.accept(".") {
		n.Keyspace, n.Table = n.Table, p.name("a table's name")
	}
	return n
}

// list reads items with commas between them.
func (p *parser) list(item func()) {
	for item(); p.accept(","); item() {
	}
}

func (p *parser) names(what string) (all []string) {
	p.list(func() { all = append(all, p.name(what)) })
	return all
}

func (p *parser) statement() Statement {
	if p.token.kind != word {
		p.fail("a statement")
	}
	switch keyword := p.advance().text; keyword {
	case "select":
		return p.selects()
	case "insert":
		return p.insert()
	case "update":
		return p.update()
	case "delete":
		return p.delete()
	case "begin":
		return p.batch()
	case "use":
		return &Use{p.name("a keyspace's name")}
	case "create":
		return p.create()
	case "drop":
		return p.drop()
	case "truncate":
		p.accept("table")
		return &Truncate{p.table()}
	case "describe", "desc":
		return p.describe()
	case "alter", "grant", "revoke", "list", "add":
		p.unsupported(keyword)
	default:
		p.stop(p.lexer.errorf(0, "no viable alternative at input '%.40s'", keyword))
	}
	return nil
}

func (p *parser) ifNotExists() bool {
	if !p.accept("if") {
		return false
	}
	p.expect("not", "exists")
	return true
}

func (p *parser) ifExists() bool {
	if !p.accept("if") {
		return false
	}
	p.expect("exists")
	return true
}

// maxCallDepth bounds the nesting of function calls.
const maxCallDepth = 4

func (p *parser) term() Term { return p.termWithin(maxCallDepth) }

func (p *parser) termWithin(depth int) Term {
	t := p.token
	switch {
	case t.kind == literal:
		p.advance()
		return Term{Kind: t.term, Text: t.text}
	case p.is("?") || p.is(":"):
		return p.bindMarker()
	case p.is("{") || p.is("["):
		p.unsupported("a value with several parts")
	case p.accept("-"): // -NaN and -Infinity
		if !p.is("infinity") && !p.is("nan") {
			p.fail("a number")
		}
		return Term{Kind: Float, Text: "-" + p.advance().text}
	case t.kind != word:
		p.fail("a value")
	}
	p.advance()
	switch t.text {
	case "null":
		return Term{Kind: Null}
	case "true", "false":
		return Term{Kind: Boolean, Text: t.text}
	case "nan", "infinity":
		return Term{Kind: Float, Text: t.text}
	}
	return p.call(t.text, depth)
}

func (p *parser) call(name string, depth int) Term {
	if depth == 0 {
		p.unsupported("a deeper nesting of functions")
	}
	call := Term{Kind: Call, Text: name}
	p.expect("(")
	if !p.is(")") {
		p.list(func() { call.Args = append(call.Args, p.termWithin(depth-1)) })
	}
	p.expect(")")
	return call
}

// bindMarker reads ? and :name.
func (p *parser) bindMarker() Term {
	t := Term{Kind: BindMarker, Index: p.markers}
	p.markers++
	if p.markers > MaxBindMarkers {
		p.unsupported(fmt.Sprintf("more than %d values", MaxBindMarkers))
	}
	if p.advance().text == ":" {
		t.Text = p.name("the name of a value")
	}
	return t
}
