package main

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// kit runs nodes and their clients in virtual time.
type kit struct {
	*clustertest.Kit
	copies  int
	servers map[int]*server
	doors   map[int]pipeListener
}

// pipeListener is a listener for connections within this process.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
}

func (d pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-d.conns:
		return c, nil
	case <-d.closed:
		return nil, net.ErrClosed
	}
}

func (d pipeListener) Close() error {
	close(d.closed)
	return nil
}

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// runScenario runs a scenario with n nodes that serve clients.
func runScenario(t *testing.T, n int, f func(k *kit)) {
	runConfigured(t, n, func(int, *clusterd.Config) {}, f)
}

// runConfigured is runScenario with a function that changes the configuration of each node.
func runConfigured(t *testing.T, n int, change func(i int, cfg *clusterd.Config), f func(k *kit)) {
	config := func(i int) clusterd.Config {
		cfg := clusterd.Config{
			Meta:     map[string]string{metaID: fmt.Sprintf("00000000-0000-4000-8000-%012d", i), metaClients: fmt.Sprintf("10.0.0.%d:9042", i)},
			Services: []clusterd.Service{ring.Host(ring.Config{Replicas: n}), replicated.Host()},
		}
		change(i, &cfg)
		return cfg
	}
	clustertest.Run(t, n, config, func(ck *clustertest.Kit) {
		k := &kit{ck, n, map[int]*server{}, map[int]pipeListener{}}
		for i := range n {
			defer k.serve(i+1, func(*server) {})()
		}
		k.Settle() // or clients hear of nodes that come
		k.Eventually("the ring is there", func() bool { return k.Node(1).Healthy() == nil })
		f(k)
	})
}

// serve has a node serve clients.
func (k *kit) serve(i int, change func(*server)) (stop func()) {
	s := newServer(k.Node(i), "test", k.copies, defaultLimits(), slog.New(slog.NewTextHandler(k.T.Output(), nil)))
	change(s)
	k.servers[i], k.doors[i] = s, pipeListener{make(chan net.Conn), make(chan struct{})}
	return s.serve(k.doors[i])
}

// testClient is a client of one node.
type testClient struct {
	t      *testing.T
	conn   net.Conn
	events []string // that came beside answers
}

// dial connects without a handshake.
func (k *kit) dial(i int) *testClient {
	ours, theirs := net.Pipe()
	k.doors[i].conns <- theirs
	k.T.Cleanup(func() { ours.Close() })
	return &testClient{t: k.T, conn: ours}
}

// connect connects and completes the handshake.
func (k *kit) connect(i int) *testClient {
	k.T.Helper()
	v := k.dial(i)
	if got := v.ask(native.OpStartup, "\x00\x01\x00\x0bCQL_VERSION\x00\x053.0.0"); got != "ready" {
		k.T.Fatalf("startup: got %s", got)
	}
	return v
}

func (v *testClient) send(op native.Op, body string) {
	v.t.Helper()
	b := binary.BigEndian.AppendUint32([]byte{native.Version, 0, 0, 1, byte(op)}, uint32(len(body)))
	if _, err := v.conn.Write(append(b, body...)); err != nil {
		v.t.Fatal(err)
	}
}

// ask returns the answer as text.
func (v *testClient) ask(op native.Op, body string) string {
	v.t.Helper()
	text, _ := v.page(op, body)
	return text
}

func (v *testClient) page(op native.Op, body string) (text string, state []byte) {
	v.t.Helper()
	v.send(op, body)
	for {
		stream, op, b, err := v.read()
		if err != nil {
			v.t.Fatal(err)
		}
		if stream == native.EventStream {
			v.events = append(v.events, printEvent(b))
			continue
		}
		return b.answer(op)
	}
}

func (v *testClient) read() (stream int16, op native.Op, b *answer, err error) {
	var head [9]byte
	_ = v.conn.SetReadDeadline(time.Now().Add(time.Minute)) // Read has the error
	if _, err := io.ReadFull(v.conn, head[:]); err != nil {
		return 0, 0, nil, err
	}
	body := make([]byte, binary.BigEndian.Uint32(head[5:]))
	_, err = io.ReadFull(v.conn, body)
	b = &answer{rest: body}
	warnings := ""
	if head[1]&8 != 0 {
		for n := b.short(); n > 0; n-- {
			warnings += "warning: " + b.string() + "\n"
		}
	}
	b.before = warnings
	return int16(binary.BigEndian.Uint16(head[2:])), native.Op(head[4]), b, err
}

// nextEvent returns the next event that has come or comes.
func (v *testClient) nextEvent() string {
	v.t.Helper()
	if len(v.events) > 0 {
		next := v.events[0]
		v.events = v.events[1:]
		return next
	}
	_, _, b, err := v.read()
	if err != nil {
		v.t.Fatal(err)
	}
	return printEvent(b)
}

func printEvent(b *answer) string {
	kind, change := b.string(), b.string()
	if kind == "SCHEMA_CHANGE" {
		if target := b.string(); target == "TABLE" {
			return change + " " + b.string() + "." + b.string()
		}
		return change + " " + b.string()
	}
	ip := net.IP(b.take(int(b.take(1)[0])))
	return fmt.Sprintf("%s %s:%d", change, ip, b.int())
}

// query executes a statement with literals, at a level.
func (v *testClient) query(level native.Level, text string, values ...any) string {
	v.t.Helper()
	return v.ask(native.OpQuery, longString(text)+params(level, values))
}

// cql asks a statement at QUORUM.
func (v *testClient) cql(text string, values ...any) string {
	v.t.Helper()
	return v.query(native.Quorum, text, values...)
}

func longString(s string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(s)))) + s
}

func shortString(s string) string {
	return string(binary.BigEndian.AppendUint16(nil, uint16(len(s)))) + s
}

// params encodes values as value.Encode does; nil is null.
func params(level native.Level, values []any) string {
	b := binary.BigEndian.AppendUint16(nil, uint16(level))
	if len(values) == 0 {
		return string(append(b, 0))
	}
	b = binary.BigEndian.AppendUint16(append(b, 1), uint16(len(values)))
	for _, v := range values {
		if v == nil {
			b = append(b, 0xFF, 0xFF, 0xFF, 0xFF)
			continue
		}
		b = append(b, longString(string(value.Encode(v)))...)
	}
	return string(b)
}

// answer decodes a response.
type answer struct {
	rest   []byte
	before string // warnings
}

func (a *answer) take(n int) []byte {
	part := a.rest[:n]
	a.rest = a.rest[n:]
	return part
}

func (a *answer) short() int     { return int(binary.BigEndian.Uint16(a.take(2))) }
func (a *answer) int() int       { return int(int32(binary.BigEndian.Uint32(a.take(4)))) }
func (a *answer) string() string { return string(a.take(a.short())) }

func (a *answer) bytes() []byte {
	if n := a.int(); n >= 0 {
		return a.take(n)
	}
	return nil
}

func (a *answer) answer(op native.Op) (text string, state []byte) {
	switch op {
	case native.OpReady:
		return "ready", nil
	case native.OpAuthenticate:
		return "authenticate " + a.string(), nil
	case native.OpAuthSuccess:
		return "welcome", nil
	case native.OpSupported:
		return "supported", nil
	case native.OpError:
		return fmt.Sprintf("error %04x: %s", a.int(), a.string()), a.rest
	}
	switch kind := a.int(); kind {
	case 1:
		return a.before + "void", nil
	case 2:
		return a.rows()
	case 3:
		return "using " + a.string(), nil
	case 4:
		return "prepared", a.take(a.short())
	default:
		return a.before + strings.ToLower(a.string()), nil
	}
}

// rows has a line for each row, with spaces between values.
func (a *answer) rows() (string, []byte) {
	flags, n := a.int(), a.int()
	var state []byte
	if flags&2 != 0 {
		state = a.bytes()
	}
	types := make([]value.Type, n)
	for i := range types {
		if i == 0 || flags&1 == 0 { // Cassandra names keyspace and table only once
			a.string()
			a.string()
		}
		a.string()
		types[i] = a.typ()
	}
	var lines []string
	for range a.int() {
		var line []string
		for _, t := range types {
			line = append(line, show(t, a.bytes()))
		}
		lines = append(lines, strings.Join(line, " "))
	}
	return a.before + strings.Join(lines, "\n"), state
}

func (a *answer) typ() value.Type {
	t := value.Type{Kind: value.Kind(a.short())}
	switch t.Kind {
	case 0x20, 0x22:
		t.Of = []value.Type{a.typ()}
	case 0x21:
		t.Of = []value.Type{a.typ(), a.typ()}
	}
	return t
}

func show(t value.Type, b []byte) string {
	switch {
	case b == nil:
		return "null"
	case t.Kind == value.Text.Kind || t.Kind == value.ASCII.Kind:
		return string(b)
	case t.Kind == value.Int.Kind:
		return fmt.Sprint(int32(binary.BigEndian.Uint32(b)))
	case t.Kind == value.Bigint.Kind:
		return fmt.Sprint(int64(binary.BigEndian.Uint64(b)))
	case t.Kind == value.Inet.Kind:
		return net.IP(b).String()
	case len(t.Of) > 0:
		return t.String()
	}
	return "0x" + hex.EncodeToString(b)
}

// gone tells that the node has closed the connection.
func (v *testClient) gone() bool {
	_, _, _, err := v.read()
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrClosedPipe)
}

// prepare returns the id of a statement.
func (v *testClient) prepare(text string) string {
	v.t.Helper()
	said, id := v.page(native.OpPrepare, longString(text))
	if said != "prepared" {
		v.t.Fatalf("prepare %s: got %s", text, said)
	}
	return string(bytes.Clone(id))
}

func (v *testClient) execute(id string, values ...any) string {
	v.t.Helper()
	return v.ask(native.OpExecute, shortString(id)+params(native.Quorum, values))
}
