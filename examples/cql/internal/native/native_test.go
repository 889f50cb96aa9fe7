package native

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/cql/internal/value"
)

func request(version byte, stream uint16, op Op, body string) string {
	b := binary.BigEndian.AppendUint16([]byte{version, 0}, stream)
	b = binary.BigEndian.AppendUint32(append(b, byte(op)), uint32(len(body)))
	return string(b) + body
}

func TestRequests(t *testing.T) {
	const params = "\x00\x04\x25\x00\x02" + "\x00\x00\x00\x01v" + "\xff\xff\xff\xfe" + "\x00\x00\x13\x88" + "\x00\x00\x00\x00\x00\x00\x00\x09"
	want := Params{Level: Quorum, Values: []Value{{Bytes: []byte("v")}, {Unset: true}}, PageSize: 5000, Timestamp: 9, HasTimestamp: true}
	for _, c := range []struct {
		op   Op
		body string
		want any
	}{
		{OpOptions, "", Options{}},
		{OpStartup, "\x00\x01\x00\x01k\x00\x01v", Startup{"k": "v"}},
		{OpRegister, "\x00\x02\x00\x01a\x00\x01b", Register{"a", "b"}},
		{OpAuthResponse, "\x00\x00\x00\x02ab", AuthResponse("ab")},
		{OpPrepare, "\x00\x00\x00\x02ab", Prepare("ab")},
		{OpQuery, "\x00\x00\x00\x01q" + params, Query{"q", want}},
		{OpExecute, "\x00\x01i" + params, Execute{[]byte("i"), want}},
		{OpQuery, "\x00\x00\x00\x01q\x00\x01\x41\x00\x01\x00\x01n\xff\xff\xff\xff", Query{"q", Params{Level: One, Values: []Value{{}}, Names: []string{"n"}}}},
		{OpBatch, "\x01\x00\x02" + "\x00\x00\x00\x00\x01q\x00\x00" + "\x01\x00\x01i\x00\x01\x00\x00\x00\x00" + "\x00\x01\x20\x00\x00\x00\x00\x00\x00\x00\x09", Batch{
			Kind: 1, Statements: []BatchStatement{{Text: "q", Values: []Value{}}, {ID: []byte("i"), Values: []Value{{Bytes: []byte{}}}}}, Level: One, Timestamp: 9, HasTimestamp: true}},
	} {
		r := Reader{In: strings.NewReader(request(4, 7, c.op, c.body)), Max: 1000}
		f, err := r.Read()
		if err != nil || f.Stream != 7 {
			t.Fatalf("%q: got %+v, %v", c.body, f, err)
		}
		if got, err := Parse(f, nil); err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%q:\n got %+v, %v\nwant %+v", c.body, got, err, c.want)
		}
		if len(c.body) == 0 {
			continue
		}
		f.Body = f.Body[:len(f.Body)-1]
		var fault *Error
		if _, err := Parse(f, nil); !errors.As(err, &fault) || fault.Code != CodeProtocol {
			t.Errorf("%q without its last byte: got %v", c.body, err)
		}
	}
}

// budget has room for so many bytes.
type budget struct{ left, held int }

func (b *budget) Take(n int) bool {
	if b.held+n > b.left {
		return false
	}
	b.held += n
	return true
}

func (b *budget) Give(n int) { b.held -= n }

// TestBadFrames: each gets its error, the next frame is read if the connection can go on,
// and the budget has all its bytes back.
func TestBadFrames(t *testing.T) {
	next := request(4, 1, OpOptions, "")
	for _, c := range []struct {
		name, bytes string
		code        Code
		fatal       bool
	}{
		{"version 5", request(5, 9, OpOptions, ""), CodeProtocol, true},
		{"negative length", "\x04\x00\x00\x09\x05\xff\xff\xff\xff", CodeProtocol, true},
		{"past the limit", request(4, 9, OpQuery, strings.Repeat("x", 300_001)), CodeInvalid, false},
		{"past the budget", request(4, 9, OpQuery, strings.Repeat("x", 300_000)), CodeOverloaded, false},
	} {
		all := &budget{left: 200_000}
		r := Reader{In: strings.NewReader(c.bytes + next), Max: 300_000, Budget: all}
		f, err := r.Read()
		var fault *Error
		if !errors.As(err, &fault) || fault.Code != c.code || fault.Fatal != c.fatal || all.held != 0 {
			t.Errorf("%s: got %v, %d bytes held", c.name, err, all.held)
			continue
		}
		if wantStream := int16(9); c.name != "version 5" && f.Stream != wantStream || c.name == "version 5" && f.Stream != 0 {
			t.Errorf("%s: got stream %d", c.name, f.Stream)
		}
		if f, err := r.Read(); !c.fatal && (err != nil || f.Stream != 1) {
			t.Errorf("%s: the next frame: got %+v, %v", c.name, f, err)
		}
	}
}

// TestLengthAloneTakesNoMemory: a frame that announces much and ends early was given room
// for what came.
func TestLengthAloneTakesNoMemory(t *testing.T) {
	announced := "\x04\x00\x00\x00\x07\x0f\xff\xff\xff" // 256 MiB
	all := &budget{left: 1 << 30}
	r := Reader{Max: 1 << 30, Budget: all}
	took := testing.AllocsPerRun(1, func() {
		r.In = strings.NewReader(announced + "few")
		if _, err := r.Read(); !errors.Is(err, io.EOF) {
			t.Errorf("got %v", err)
		}
	})
	if all.held != 0 || took > 10 {
		t.Errorf("%d bytes are held, after %v allocations", all.held, took)
	}
}

func TestResponses(t *testing.T) {
	column := Column{"k", "t", "c", value.Map(value.Text, value.Int)}
	const described = "\x00\x01k\x00\x01t\x00\x01c\x00\x21\x00\x0d\x00\x09"
	for _, c := range []struct {
		r    Response
		op   Op
		want string
	}{
		{Ready{}, OpReady, ""},
		{Supported{"b": {"x", "y"}, "a": nil}, OpSupported, "\x00\x02\x00\x01a\x00\x00\x00\x01b\x00\x02\x00\x01x\x00\x01y"},
		{Authenticate("c"), OpAuthenticate, "\x00\x01c"},
		{AuthSuccess{}, OpAuthSuccess, "\xff\xff\xff\xff"},
		{Void{}, OpResult, "\x00\x00\x00\x01"},
		{SetKeyspace("k"), OpResult, "\x00\x00\x00\x03\x00\x01k"},
		{Rows{Columns: []Column{column}, Rows: [][][]byte{{nil}, {[]byte("v")}}, PagingState: []byte("p")}, OpResult,
			"\x00\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x01p" + described + "\x00\x00\x00\x02\xff\xff\xff\xff\x00\x00\x00\x01v"},
		{Rows{Columns: []Column{column}, NoMetadata: true}, OpResult, "\x00\x00\x00\x02\x00\x00\x00\x04\x00\x00\x00\x01\x00\x00\x00\x00"},
		{Prepared{ID: []byte("i"), Values: []Column{column}, Key: []int{0}, Columns: []Column{column}}, OpResult,
			"\x00\x00\x00\x04\x00\x01i\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00" + described + "\x00\x00\x00\x00\x00\x00\x00\x01" + described},
		{Prepared{ID: []byte("i")}, OpResult, "\x00\x00\x00\x04\x00\x01i\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x04\x00\x00\x00\x00"},
		{SchemaChange{"CREATED", "k", "t"}, OpResult, "\x00\x00\x00\x05\x00\x07CREATED\x00\x05TABLE\x00\x01k\x00\x01t"},
		{Event{SchemaChange{Change: "DROPPED", Keyspace: "k"}}, OpEvent, "\x00\x0dSCHEMA_CHANGE\x00\x07DROPPED\x00\x08KEYSPACE\x00\x01k"},
		{Event{NodeChange{"STATUS_CHANGE", "UP", netip.MustParseAddrPort("127.0.0.2:9042")}}, OpEvent, "\x00\x0dSTATUS_CHANGE\x00\x02UP\x04\x7f\x00\x00\x02\x00\x00\x23\x52"},
		{Invalidf("no %s", "t"), OpError, "\x00\x00\x22\x00\x00\x04no t"},
		{&Error{Code: CodeUnavailable, Level: Quorum, Need: 2, Got: 1}, OpError, "\x00\x00\x10\x00\x00\x00\x00\x04\x00\x00\x00\x02\x00\x00\x00\x01"},
		{&Error{Code: CodeWriteTimeout, Level: All, Need: 3, Got: 1, WriteType: "SIMPLE"}, OpError, "\x00\x00\x11\x00\x00\x00\x00\x05\x00\x00\x00\x01\x00\x00\x00\x03\x00\x06SIMPLE"},
		{&Error{Code: CodeReadTimeout, Level: All, Need: 3, Got: 1, HasData: true}, OpError, "\x00\x00\x12\x00\x00\x00\x00\x05\x00\x00\x00\x01\x00\x00\x00\x03\x01"},
		{&Error{Code: CodeAlreadyExists, Keyspace: "k", Table: "t"}, OpError, "\x00\x00\x24\x00\x00\x00\x00\x01k\x00\x01t"},
		{&Error{Code: CodeUnprepared, ID: []byte("i")}, OpError, "\x00\x00\x25\x00\x00\x00\x00\x01i"},
	} {
		b := Append([]byte("before"), 3, c.r)[len("before"):]
		if want := "\x84" + request(4, 3, c.op, c.want)[1:]; string(b) != want {
			t.Errorf("%T:\n got %q\nwant %q", c.r, b, want)
		}
	}
	if b := Append(nil, 0, Ready{}, "care"); !bytes.HasSuffix(b, []byte("\x08\x00\x00\x02\x00\x00\x00\x08\x00\x01\x00\x04care")) {
		t.Errorf("with a warning: got %q", b)
	}
}

func FuzzRequests(f *testing.F) {
	f.Add([]byte(request(4, 7, OpQuery, "\x00\x00\x00\x01q\x00\x01\x41\x00\x01\x00\x01n\xff\xff\xff\xff")))
	f.Add([]byte(request(4, 7, OpBatch, "\x01\x00\x01\x00\x00\x00\x00\x01q\x00\x00\x00\x01\x00")))
	f.Fuzz(func(t *testing.T, b []byte) {
		all := &budget{left: 1 << 20}
		r := Reader{In: bytes.NewReader(b), Max: 1 << 10, Budget: all}
		for {
			frame, err := r.Read()
			var fault *Error
			if err != nil && !errors.As(err, &fault) || fault != nil && fault.Fatal {
				break
			}
			if err == nil {
				_, err = Parse(frame, nil)
				if err != nil && !errors.As(err, &fault) {
					t.Errorf("got a %T: %v", err, err)
				}
				all.Give(len(frame.Body))
			}
		}
		if all.held != 0 {
			t.Errorf("%d bytes are held", all.held)
		}
	})
}
