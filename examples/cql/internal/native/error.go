package native

import (
	"fmt"

	"github.com/pando-go/pando/examples/cql/internal/value"
)

// Code says what kind of error a client gets.
type Code int32

// The codes of the protocol.
const (
	CodeServer         Code = 0x0000
	CodeProtocol       Code = 0x000A
	CodeBadCredentials Code = 0x0100
	CodeUnavailable    Code = 0x1000
	CodeOverloaded     Code = 0x1001
	CodeBootstrapping  Code = 0x1002
	CodeTruncate       Code = 0x1003
	CodeWriteTimeout   Code = 0x1100
	CodeReadTimeout    Code = 0x1200
	CodeSyntax         Code = 0x2000
	CodeUnauthorized   Code = 0x2100
	CodeInvalid        Code = 0x2200
	CodeConfig         Code = 0x2300
	CodeAlreadyExists  Code = 0x2400
	CodeUnprepared     Code = 0x2500
)

// Error is the response to a failed request. The fields below Fatal apply to some codes only.
type Error struct {
	Code  Code
	Text  string
	Fatal bool // the connection must end after it

	Level           Level  // Unavailable, WriteTimeout, ReadTimeout
	Need, Got       int    // replicas that the level requires; replicas that are alive or have answered
	WriteType       string // WriteTimeout: SIMPLE, BATCH, UNLOGGED_BATCH
	HasData         bool   // ReadTimeout: a copy with the value has answered
	Keyspace, Table string // AlreadyExists
	ID              []byte // Unprepared
}

// Error is the text that the client gets.
func (e *Error) Error() string { return e.Text }

// Invalidf returns the error for an invalid statement.
func Invalidf(format string, args ...any) *Error {
	return &Error{Code: CodeInvalid, Text: fmt.Sprintf(format, args...)}
}

func (*Error) op() Op { return OpError }

func (e *Error) append(b []byte) []byte {
	b = appendString(appendInt(b, int(e.Code)), e.Text)
	switch e.Code {
	case CodeUnavailable:
		b = appendInt(appendInt(appendShort(b, int(e.Level)), e.Need), e.Got)
	case CodeWriteTimeout:
		b = appendInt(appendInt(appendShort(b, int(e.Level)), e.Got), e.Need)
		b = appendString(b, e.WriteType)
	case CodeReadTimeout:
		b = appendInt(appendInt(appendShort(b, int(e.Level)), e.Got), e.Need)
		b = append(b, value.Encode(e.HasData)...)
	case CodeAlreadyExists:
		b = appendString(appendString(b, e.Keyspace), e.Table)
	case CodeUnprepared:
		b = append(appendShort(b, len(e.ID)), e.ID...)
	}
	return b
}
