package native

import "fmt"

// The requests of clients.
type (
	// Startup begins a connection.
	Startup map[string]string
	// Options asks for [Supported].
	Options struct{}
	// Register asks for events of these types.
	Register []string
	// AuthResponse answers [Authenticate].
	AuthResponse []byte
	// Prepare prepares a statement for [Execute].
	Prepare string
	// Query executes a statement.
	Query struct {
		Text string
		Params
	}
	// Execute executes a prepared statement.
	Execute struct {
		ID []byte
		Params
	}
	// Batch executes several statements.
	Batch struct {
		Kind       byte // 0 logged, 1 unlogged, 2 of counters
		Statements []BatchStatement
		Params     // without values
	}
	// BatchStatement is a statement of a [Batch]: a text, or the id of a prepared one.
	BatchStatement struct {
		Text   string
		ID     []byte // nil: use Text
		Values []Value
	}
)

// Value is a bound value. It is null if Bytes is nil.
type Value struct {
	Bytes []byte
	Unset bool // keep the stored value
}

// The sizes of a Value and a BatchStatement in memory.
const (
	valueBytes     = 32
	statementBytes = 64
)

// Params are the query parameters.
type Params struct {
	Level        Level
	Values       []Value
	Names        []string // of the values, if they have any
	SkipMetadata bool
	PageSize     int // rows; 0 = all
	PagingState  []byte
	Timestamp    int64 // in µs, if HasTimestamp
	HasTimestamp bool
}

// Parse decodes a frame. The request aliases the frame's body. Decoded values may be much larger than
// the frame, so Parse first calls reserve with their size in bytes, unless reserve is nil. The error is
// an *[Error] or that of reserve.
func Parse(f Frame, reserve func(bytes int) error) (any, error) {
	b := &body{rest: f.Body, reserve: reserve}
	if f.Flags&flagCompressed != 0 {
		return nil, &Error{Code: CodeProtocol, Text: "the frame is compressed, but no compression was negotiated"}
	}
	if f.Flags&flagPayload != 0 { // a custom payload is ignored
		for n := b.short(); n > 0 && !b.bad; n-- {
			b.string()
			b.bytes()
		}
	}
	var request any
	switch f.Op {
	case OpOptions:
		request = Options{}
	case OpStartup:
		request = b.startup()
	case OpRegister:
		request = b.register()
	case OpAuthResponse:
		request = AuthResponse(b.bytes())
	case OpPrepare:
		request = Prepare(b.longString())
	case OpQuery:
		request = Query{b.longString(), b.params()}
	case OpExecute:
		request = Execute{b.shortBytes(), b.params()}
	case OpBatch:
		request = b.batch()
	default:
		return nil, &Error{Code: CodeProtocol, Text: fmt.Sprintf("Unknown opcode %d", f.Op)}
	}
	if b.refused != nil {
		return nil, b.refused
	}
	if b.bad {
		return nil, &Error{Code: CodeProtocol, Text: fmt.Sprintf("The message with opcode %d is truncated", f.Op)}
	}
	return request, nil
}

func (b *body) startup() Startup {
	all := Startup{}
	for n := b.short(); n > 0 && !b.bad; n-- {
		key := b.string()
		all[key] = b.string()
	}
	return all
}

func (b *body) register() (types Register) {
	for n := b.short(); n > 0 && !b.bad; n-- {
		types = append(types, b.string())
	}
	return types
}

// The flags of Params.
const (
	withValues = 1 << iota
	skipMetadata
	withPageSize
	withPagingState
	withSerialLevel
	withTimestamp
	withNames
)

func (b *body) params() (p Params) {
	p.Level = Level(b.short())
	flags := b.byte()
	if flags&withValues != 0 {
		n := b.short()
		p.Values = make([]Value, 0, b.capacity(n, 4, valueBytes))
		for ; n > 0 && !b.bad; n-- {
			if flags&withNames != 0 {
				p.Names = append(p.Names, b.string())
			}
			p.Values = append(p.Values, b.value())
		}
	}
	p.SkipMetadata = flags&skipMetadata != 0
	b.options(&p, flags)
	return p
}

// options reads what follows the values.
func (b *body) options(p *Params, flags byte) {
	if flags&withPageSize != 0 {
		p.PageSize = max(b.int(), 0)
	}
	if flags&withPagingState != 0 {
		p.PagingState = b.bytes()
	}
	if flags&withSerialLevel != 0 {
		b.short() // for lightweight transactions, which are unsupported
	}
	if flags&withTimestamp != 0 {
		p.Timestamp, p.HasTimestamp = b.long(), true
	}
}

func (b *body) batch() (all Batch) {
	all.Kind = b.byte()
	n := b.short()
	all.Statements = make([]BatchStatement, 0, b.capacity(n, 7, statementBytes))
	for ; n > 0 && !b.bad; n-- {
		var s BatchStatement
		switch b.byte() {
		case 0:
			s.Text = b.longString()
		case 1:
			s.ID = b.shortBytes()
		default:
			b.bad = true
		}
		values := b.short()
		s.Values = make([]Value, 0, b.capacity(values, 4, valueBytes))
		for ; values > 0 && !b.bad; values-- {
			s.Values = append(s.Values, b.value())
		}
		all.Statements = append(all.Statements, s)
	}
	all.Level = Level(b.short())
	b.options(&all.Params, b.byte()&^(withValues|withNames))
	return all
}
