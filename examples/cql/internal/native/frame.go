package native

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
)

// Version is the only supported protocol version.
const Version = 4

// Op is the opcode of a frame.
type Op byte

// The messages of the protocol.
const (
	OpError        Op   = 0x00
	OpStartup      Op   = 0x01
	OpReady        Op   = 0x02
	OpAuthenticate Op   = 0x03
	OpOptions      Op   = 0x05
	OpSupported    Op   = 0x06
	OpQuery        Op   = 0x07
	OpResult       Op   = 0x08
	OpPrepare      Op   = 0x09
	OpExecute      Op   = 0x0A
	OpRegister     Op   = 0x0B
	OpEvent        Op   = 0x0C
	OpBatch        Op   = 0x0D
	OpAuthResponse Op   = 0x0F
	OpAuthSuccess  Op   = 0x10
	response       byte = 0x80 // direction bit of the version byte
	flagCompressed byte = 0x01
	flagPayload    byte = 0x04
	flagWarning    byte = 0x08
	headerSize          = 9
	chunk               = 64 << 10
)

// Frame is an undecoded request.
type Frame struct {
	Flags  byte
	Stream int16 // the client's number of the request
	Op     Op
	Body   []byte
}

// Budget bounds the total memory of several readers.
type Budget interface {
	Take(n int) bool // false: there is no room
	Give(n int)
}

// Reader reads frames. It charges each body to Budget; the caller releases the bytes after
// responding.
type Reader struct {
	In     io.Reader
	Max    int    // bytes of a body
	Budget Budget // nil: no bound

	header [headerSize]byte
}

// Read returns the next frame. The caller sends an *[Error] to the client, and reads on unless it is
// fatal. Other errors come from In.
func (r *Reader) Read() (Frame, error) {
	h := r.header[:]
	if _, err := io.ReadFull(r.In, h); err != nil {
		return Frame{}, err
	}
	f := Frame{Flags: h[1], Stream: int16(binary.BigEndian.Uint16(h[2:])), Op: Op(h[4])}
	length := int32(binary.BigEndian.Uint32(h[5:]))
	switch {
	case h[0] != Version:
		f.Stream = 0 // clients look for this answer there
		return f, &Error{Code: CodeProtocol, Fatal: true,
			Text: fmt.Sprintf("Invalid or unsupported protocol version (%d); supported versions are (4/v4)", h[0]&^response)}
	case length < 0:
		return f, &Error{Code: CodeProtocol, Fatal: true, Text: fmt.Sprintf("Invalid frame body length: %d", length)}
	case int(length) > r.Max:
		return f, r.skip(int(length), &Error{Code: CodeInvalid,
			Text: fmt.Sprintf("Request is too big: length %d exceeds maximum allowed length %d.", length, r.Max)})
	}
	var err error
	f.Body, err = r.body(int(length))
	return f, err
}

// body reads in pieces, so that a length alone takes no memory.
func (r *Reader) body(length int) ([]byte, error) {
	if length == 0 {
		return nil, nil
	}
	var b bytes.Buffer
	for left := length; left > 0; {
		n := min(left, chunk)
		if r.Budget != nil && !r.Budget.Take(n) {
			r.Budget.Give(length - left)
			return nil, r.skip(left, &Error{Code: CodeOverloaded, Text: "pending requests exceed this node's memory limit"})
		}
		b.Grow(n)
		if _, err := io.CopyN(&b, r.In, int64(n)); err != nil {
			if r.Budget != nil {
				r.Budget.Give(length - left + n)
			}
			return nil, err
		}
		left -= n
	}
	return b.Bytes(), nil
}

// skip reads past n bytes and returns why.
func (r *Reader) skip(n int, why error) error {
	if _, err := io.CopyN(io.Discard, r.In, int64(n)); err != nil {
		return err
	}
	return why
}

// Response is a message from a node to a client.
type Response interface {
	op() Op
	append(b []byte) []byte
}

// EventStream is the stream of an [Event], which no request has asked for.
const EventStream = -1

// Append appends a frame with a response. Clients show warnings to people.
func Append(b []byte, stream int16, r Response, warnings ...string) []byte {
	from := len(b)
	var flags byte
	if len(warnings) > 0 {
		flags = flagWarning
	}
	b = append(b, Version|response, flags)
	b = binary.BigEndian.AppendUint16(b, uint16(stream))
	b = append(b, byte(r.op()), 0, 0, 0, 0)
	if len(warnings) > 0 {
		b = appendStrings(b, warnings)
	}
	b = r.append(b)
	binary.BigEndian.PutUint32(b[from+5:], uint32(len(b)-from-headerSize))
	return b
}
