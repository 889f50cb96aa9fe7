package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// request is one call of a statement.
type request struct {
	native.Params
	client   *client
	now      time.Time
	written  int64 // the timestamp, in µs, where neither client nor statement gives one
	warnings []string
	held     int // bytes of the result, as far as it is there
	taken    int // bytes that the request takes in memory, the result included
}

// take counts bytes among those that clients make the node hold, until release.
func (r *request) take(n int) error {
	if !r.client.srv.memory.Take(n) {
		return &native.Error{Code: native.CodeOverloaded, Text: "what all clients ask together is too large for this node"}
	}
	r.taken += n
	return nil
}

// hold counts bytes of the result.
func (r *request) hold(n int) error {
	r.held += n
	return r.take(n)
}

func (r *request) release() { r.client.srv.memory.Give(r.taken) }

func (r *request) warn(format string, args ...any) {
	r.warnings = append(r.warnings, fmt.Sprintf(format, args...))
}

// plan is a statement whose names were looked up.
type plan interface {
	run(ctx context.Context, s *server, r *request) (native.Response, error)
}

// compiled is a plan, and what a client has to know of it.
type compiled struct {
	plan
	version string          // of the schema that its names were looked up in
	tables  []*table        // that they name
	places  []native.Column // the values that it takes
	key     []int           // which of them are the partition key
	columns []native.Column // of its rows, if it returns any
	size    int             // about what it takes in memory
}

// compiler looks up the names of a statement.
type compiler struct {
	schema *schema
	inUse  string // the keyspace that USE has chosen
	tables []*table
	places []native.Column
	key    []int
	size   int
}

// What plans take in memory, about.
const (
	planBytes  = 1000
	valueBytes = 250 // for each value in it
)

// A text may need two hundred times its length until it is compiled: long ones wait for each other.
const longText = 16 << 10

var long = make(chan struct{}, runtime.GOMAXPROCS(0))

// table looks up a table, once for a statement: a wide one is large, and a batch may name it often.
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

// compile makes a plan of a text.
func compile(schema *schema, text, inUse string) (*compiled, error) {
	if len(text) > longText {
		long <- struct{}{}
		defer func() { <-long }()
	}
	c := &compiler{schema: schema, inUse: inUse, size: planBytes}
	version := schema.current()
	statement, err := syntax.Parse(text)
	if err != nil {
		return nil, refusal(err)
	}
	p, err := c.plan(statement)
	if err != nil {
		return nil, err
	}
	all := &compiled{plan: p, version: version, tables: c.tables, places: c.places, key: c.key, size: c.size + len(text)}
	if rows, ok := p.(interface{ describe() []native.Column }); ok {
		all.columns = rows.describe()
	}
	return all, nil
}

// refusal is the error for a statement that cannot be read.
func refusal(err error) error {
	if errors.Is(err, syntax.ErrNotOffered) {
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

// operand is a value that a statement has or takes.
type operand struct {
	typ   value.Type
	fixed []byte                // what it is; nil = null
	place int                   // which of the request's values it is, from 1 on; 0 = none
	made  func(*request) []byte // what a function returns; nil = there is none
	of    *operand              // whose token it is
}

// operand returns the value that a term is, for a column or what has a name like one.
func (c *compiler) operand(t *table, name string, typ value.Type, term syntax.Term) (operand, error) {
	o := operand{typ: typ}
	c.size += valueBytes
	switch term.Kind {
	case syntax.Null:
		return o, nil
	case syntax.Place:
		if term.Text != "" {
			name = term.Text
		}
		for len(c.places) <= term.Index {
			c.places = append(c.places, native.Column{})
		}
		c.places[term.Index] = native.Column{Keyspace: t.keyspace, Table: t.name, Name: name, Type: typ}
		o.place = term.Index + 1
		return o, nil
	case syntax.Call:
		return o, c.call(t, &o, term)
	}
	b, err := typ.Parse(term)
	if err != nil {
		return o, native.Invalidf("%s: %s", name, err)
	}
	o.fixed = b
	return o, nil
}

// call finds the function of a term.
func (c *compiler) call(t *table, o *operand, term syntax.Term) error {
	isNow := func(term syntax.Term) bool { return term.Text == "now" && len(term.Args) == 0 }
	isUUID := o.typ.Kind == value.UUID.Kind
	switch {
	case isNow(term) && (isUUID || o.typ.Kind == value.TimeUUID.Kind):
		o.made = func(r *request) []byte { return timeUUID(r.now) }
	case term.Text == "uuid" && len(term.Args) == 0 && isUUID:
		o.made = func(*request) []byte { return randomUUID() }
	case o.typ.Kind == value.Timestamp.Kind && (term.Text == "currenttimestamp" && len(term.Args) == 0 ||
		term.Text == "totimestamp" && len(term.Args) == 1 && isNow(term.Args[0])):
		o.made = func(r *request) []byte { return value.Encode(r.now.UnixMilli()) }
	case term.Text == "token" && len(term.Args) == 1 && o.typ.Kind == value.Bigint.Kind:
		of, err := c.operand(t, t.columns[0].name, t.columns[0].typ, term.Args[0])
		o.of = &of
		return err
	default:
		return native.Invalidf("the function %.40s for a value of type %s is not offered by this server", term.Text, o.typ)
	}
	return nil
}

// given tells whether a statement has the operand, and its client has not left it out.
func (o *operand) given(r *request) bool {
	return o != nil && (o.place == 0 || !r.Values[o.place-1].Unset)
}

// value returns the value in a request.
func (o *operand) value(r *request) (native.Value, error) {
	switch {
	case o.of != nil:
		v, err := o.of.value(r)
		return native.Value{Bytes: value.Encode(ring.TokenOf(string(v.Bytes)))}, err
	case o.made != nil:
		return native.Value{Bytes: o.made(r)}, nil
	case o.place == 0:
		return native.Value{Bytes: o.fixed}, nil
	}
	v := r.Values[o.place-1] // their number was checked
	if v.Bytes == nil {
		return v, nil
	}
	if err := o.typ.Check(v.Bytes); err != nil {
		return v, native.Invalidf("value %d: %s", o.place, err)
	}
	return v, nil
}

// number returns a whole number, which must be there.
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

// arrange puts values that have names in the order of their places, and checks their number.
func arrange(p *native.Params, places []native.Column) error {
	if p.Names != nil {
		named := map[string]native.Value{}
		for i, name := range p.Names {
			named[name] = p.Values[i]
		}
		p.Values, p.Names = make([]native.Value, len(places)), nil
		for i, place := range places {
			v, ok := named[place.Name]
			if !ok {
				return native.Invalidf("there is no value for %.48s", place.Name)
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

// timeUUID is of version 1: time in steps of 100 ns since 1582, and a random node.
func timeUUID(at time.Time) []byte {
	const from1582 = 0x01B21DD213814000
	steps := uint64(at.UnixNano()/100) + from1582
	b := randomUUID()
	binary.BigEndian.PutUint32(b, uint32(steps))
	binary.BigEndian.PutUint16(b[4:], uint16(steps>>32))
	binary.BigEndian.PutUint16(b[6:], uint16(steps>>48)&0x0FFF|0x1000)
	return b
}
