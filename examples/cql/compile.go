package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// request is one execution of a statement.
type request struct {
	native.Params
	client      *client
	now         time.Time
	written     int64 // the timestamp, in µs, where neither client nor statement gives one
	warnings    []string
	resultBytes int // bytes of the result so far
	reserved    int // bytes that the request takes in memory, the result included
}

var errNoMemory = &native.Error{Code: native.CodeOverloaded, Text: "pending requests exceed this node's memory limit"}

// reserve charges n bytes to the memory budget until release.
func (r *request) reserve(n int) error {
	if !r.client.srv.memory.Take(n) {
		return errNoMemory
	}
	r.reserved += n
	return nil
}

// reserveResult charges n bytes of the result.
func (r *request) reserveResult(n int) error {
	r.resultBytes += n
	return r.reserve(n)
}

func (r *request) release() { r.client.srv.memory.Give(r.reserved) }

func (r *request) warn(format string, args ...any) {
	r.warnings = append(r.warnings, fmt.Sprintf(format, args...))
}

// plan is a statement with resolved names.
type plan interface {
	run(ctx context.Context, s *server, r *request) (native.Response, error)
}

// compiled is a plan with the metadata that clients need.
type compiled struct {
	plan
	version string          // of the schema that its names were looked up in
	tables  []*table        // that they name
	markers []native.Column // its bind markers
	key     []int           // which of them are the partition key
	columns []native.Column // of its rows, if it returns any
	size    int             // estimated bytes in memory
}

// compiler looks up the names of a statement.
type compiler struct {
	schema  *schema
	inUse   string // the keyspace that USE has chosen
	tables  []*table
	markers []native.Column
	key     []int
	size    int
}

// These constants estimate the memory of a plan.
const (
	planBytes  = 1000
	valueBytes = 250 // for each value in it
)

// Compiling may take 200 times a text's length in memory, so only a few texts above longText are
// compiled at a time.
const longText = 16 << 10

var longCompiles = make(chan struct{}, runtime.GOMAXPROCS(0))

// table resolves a table once per statement: a wide table is large, and a batch may name it often.
func (c *compiler) table(n syntax.Name) (*table, error) {
	for _, t := range c.tables {
		if t.name == n.Table && t.keyspace == cmp.Or(n.Keyspace, c.inUse) {
			return t, nil
		}
	}
	t, err := c.schema.table(n, c.inUse)
	if err == nil {
		c.tables = append(c.tables, t)
	}
	return t, err
}

// compile parses a statement and plans it.
func compile(srv *server, text, inUse string) (*compiled, error) {
	if len(text) > longText {
		longCompiles <- struct{}{}
		defer func() { <-longCompiles }()
	}
	c := &compiler{schema: srv.schema, inUse: inUse, size: planBytes}
	version := srv.schema.current()
	held := 0
	defer func() { srv.memory.Give(held) }()
	statement, err := syntax.ParseWithin(text, func(n int) error {
		if !srv.memory.Take(n) {
			return errNoMemory
		}
		held += n
		return nil
	})
	if err != nil {
		return nil, parseError(err)
	}
	p, err := c.plan(statement)
	if err != nil {
		return nil, err
	}
	all := &compiled{plan: p, version: version, tables: c.tables, markers: c.markers, key: c.key, size: c.size + len(text)}
	if rows, ok := p.(interface{ describe() []native.Column }); ok {
		all.columns = rows.describe()
	}
	return all, nil
}

// parseError converts a parser's error to a response.
func parseError(err error) error {
	if errors.Is(err, errNoMemory) {
		return err
	}
	if errors.Is(err, syntax.ErrUnsupported) {
		return native.Invalidf("%s", err)
	}
	return &native.Error{Code: native.CodeSyntax, Text: err.Error()}
}

func (c *compiler) plan(s syntax.Statement) (plan, error) {
	switch q := s.(type) {
	case *syntax.Select:
		return c.selects(q)
	case *syntax.Insert, *syntax.Update, *syntax.Delete:
		return c.change(q)
	case *syntax.Batch:
		return c.batch(q)
	case *syntax.Use:
		return use(q.Keyspace), nil
	case *syntax.Describe:
		return description{*q, c.inUse}, nil
	case *syntax.CreateKeyspace:
		return createKeyspace(q), nil
	case *syntax.DropKeyspace:
		return dropKeyspace(q), nil
	case *syntax.CreateTable:
		return createTable(q, c.inUse), nil
	case *syntax.DropTable:
		return dropTable(q, c.inUse), nil
	case *syntax.Truncate:
		return truncate(q, c.inUse), nil
	}
	return nil, fmt.Errorf("no plan for a %T", s)
}

// use is USE.
type use string

func (u use) run(_ context.Context, s *server, r *request) (native.Response, error) {
	if _, err := s.schema.keyspace(string(u)); err != nil && systemTables[string(u)] == nil {
		return nil, err
	}
	r.client.use(string(u))
	return native.SetKeyspace(u), nil
}

// operand is a literal, a bind marker or a function call.
type operand struct {
	typ      value.Type
	literal  []byte                // nil = null
	marker   int                   // number of the bind marker, from 1; 0 = none
	call     func(*request) []byte // evaluates a function call; nil = none
	tokenArg *operand              // the argument of token()
}

// operand compiles a term. The name is a column's, or a pseudo-column such as [ttl].
func (c *compiler) operand(t *table, name string, typ value.Type, term syntax.Term) (operand, error) {
	o := operand{typ: typ}
	c.size += valueBytes
	switch term.Kind {
	case syntax.Null:
		return o, nil
	case syntax.BindMarker:
		if term.Text != "" {
			name = term.Text
		}
		for len(c.markers) <= term.Index {
			c.markers = append(c.markers, native.Column{})
		}
		c.markers[term.Index] = native.Column{Keyspace: t.keyspace, Table: t.name, Name: name, Type: typ}
		o.marker = term.Index + 1
		return o, nil
	case syntax.Call:
		return o, c.call(t, &o, term)
	}
	b, err := typ.Parse(term)
	if err != nil {
		return o, native.Invalidf("%s: %s", name, err)
	}
	o.literal = b
	if slices.ContainsFunc(t.columns[:t.keyColumns()], func(key column) bool { return key.name == name }) {
		o.literal = t.keyLiteral(typ, b)
	}
	return o, nil
}

// generators are the functions that take no column or value.
var generators = map[string]struct {
	column // in a result
	call   func(*request) []byte
}{
	"now":              {column{"system.now()", value.TimeUUID}, func(r *request) []byte { return timeUUID(r.client.srv.uuidTime(r.now)) }},
	"uuid":             {column{"system.uuid()", value.UUID}, func(*request) []byte { return randomUUID() }},
	"currenttimestamp": {column{"system.currenttimestamp()", value.Timestamp}, currentTimestamp},
	"totimestamp":      {column{"system.totimestamp(system.now())", value.Timestamp}, currentTimestamp},
}

func currentTimestamp(r *request) []byte { return value.Encode(r.now.UnixMilli()) }

// call finds the function of a term.
func (c *compiler) call(t *table, o *operand, term syntax.Term) error {
	isNow := func(term syntax.Term) bool {
		return term.Kind == syntax.Call && term.Text == "now" && len(term.Args) == 0
	}
	isUUID := o.typ.Kind == value.UUID.Kind
	switch {
	case isNow(term) && (isUUID || o.typ.Kind == value.TimeUUID.Kind):
		o.call = generators["now"].call
	case term.Text == "uuid" && len(term.Args) == 0 && isUUID:
		o.call = generators["uuid"].call
	case o.typ.Kind == value.Timestamp.Kind && (term.Text == "currenttimestamp" && len(term.Args) == 0 ||
		term.Text == "totimestamp" && len(term.Args) == 1 && isNow(term.Args[0])):
		o.call = currentTimestamp
	case term.Text == "token" && len(term.Args) == 1 && o.typ.Kind == value.Bigint.Kind:
		of, err := c.operand(t, t.columns[0].name, t.columns[0].typ, term.Args[0])
		o.tokenArg = &of
		return err
	default:
		return native.Invalidf("the function %.40s for a value of type %s is not supported by this server", term.Text, o.typ)
	}
	return nil
}

// isSet reports whether the statement has the operand and the client has not left it unset.
func (o *operand) isSet(r *request) bool {
	return o != nil && (o.marker == 0 || !r.Values[o.marker-1].Unset)
}

// value returns the value in a request.
func (o *operand) value(r *request) (native.Value, error) {
	switch {
	case o.tokenArg != nil:
		v, err := o.tokenArg.value(r)
		if v.Bytes == nil { // the token of null is null
			return v, err
		}
		return native.Value{Bytes: value.Encode(ring.TokenOf(string(v.Bytes)))}, err
	case o.call != nil:
		return native.Value{Bytes: o.call(r)}, nil
	case o.marker == 0:
		return native.Value{Bytes: o.literal}, nil
	}
	v := r.Values[o.marker-1] // their number was checked
	if v.Bytes == nil {
		return v, nil
	}
	if err := o.typ.Check(v.Bytes); err != nil {
		return v, native.Invalidf("value %d: %s", o.marker, err)
	}
	return v, nil
}

// number returns the value as an integer. Null is an error.
func (o *operand) number(r *request, name string) (int64, error) {
	v, err := o.value(r)
	switch {
	case err != nil:
		return 0, err
	case len(v.Bytes) == 8:
		return int64(binary.BigEndian.Uint64(v.Bytes)), nil
	case len(v.Bytes) == 4:
		return int64(int32(binary.BigEndian.Uint32(v.Bytes))), nil
	}
	return 0, native.Invalidf("Invalid null value of %s", name)
}

// bindValues puts named values in the order of their bind markers, and checks the number of values.
func bindValues(p *native.Params, places []native.Column) error {
	if p.Names != nil {
		named := map[string]native.Value{}
		for i, name := range p.Names {
			named[name] = p.Values[i]
		}
		p.Values, p.Names = make([]native.Value, len(places)), nil
		for i, place := range places {
			v, ok := named[place.Name]
			if !ok {
				return native.Invalidf("missing value for %.48s", place.Name)
			}
			p.Values[i] = v
		}
	}
	if len(p.Values) != len(places) {
		return native.Invalidf("there were %d markers(?) in CQL but %d bound variables", len(places), len(p.Values))
	}
	return nil
}

func randomUUID() []byte {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	b[6], b[8] = b[6]&0x0F|0x40, b[8]&0x3F|0x80
	return b[:]
}

// timeUUID returns a version 1 UUID: time in steps of 100 ns since 1582, and a random node.
func timeUUID(since1970 int64) []byte {
	const from1582 = 0x01B21DD213814000
	steps := uint64(since1970) + from1582
	b := randomUUID()
	binary.BigEndian.PutUint32(b, uint32(steps))
	binary.BigEndian.PutUint16(b[4:], uint16(steps>>32))
	binary.BigEndian.PutUint16(b[6:], uint16(steps>>48)&0x0FFF|0x1000)
	return b
}

// keyLiteral returns the encoding of a literal in a table's primary key. Release 4e52676e encoded
// the double NaN differently from drivers, and a table without the flag Finalized may have rows under
// that key.
func (t *table) keyLiteral(typ value.Type, b []byte) []byte {
	if typ.Kind == value.Double.Kind && !t.stored.GetFinalized() && math.IsNaN(math.Float64frombits(binary.BigEndian.Uint64(b))) {
		return binary.BigEndian.AppendUint64(nil, 0x7FF8000000000001)
	}
	return b
}
