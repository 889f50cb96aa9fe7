package remote

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

var (
	// ErrNobody means that the connection was refused because no process is listening at the
	// address.
	ErrNobody = errors.New("remote: nobody listens there")
	// ErrLost means that the connection broke before the peer acknowledged the message. The message
	// may have arrived.
	ErrLost = errors.New("remote: connection lost")
	// ErrQueueFull means that the peer's control queue has reached Config.ControlMessages or
	// Config.ControlBytes.
	ErrQueueFull = errors.New("remote: control queue full")
	// ErrTooLarge means that the message exceeds Config.MaxMessage on this node or on the peer, or
	// that the message and its headers exceed Config.QueueBytes.
	ErrTooLarge = errors.New("remote: message too large")
	// ErrUnknownType means that the type of an incoming message is unknown to this program: it is not a
	// linked protobuf type, the type of a kind, topic, actor or ask, registered with [RegisterType], or known to a codec.
	ErrUnknownType = errors.New("remote: unknown message type")
	// ErrClosed means that the Remote has been closed.
	ErrClosed = errors.New("remote: closed")
)

// errStopped is the reason of dead letters after Close.
var errStopped = fmt.Errorf("%w: %w", actor.ErrStopped, ErrClosed)

// errForgotten tells a route to look up its peer again.
var errForgotten = errors.New("remote: peer was forgotten")

// These are the values of [RefusedError.Code]. The caller is the node that dialed.
const (
	CodeCluster   = "cluster"   // the cluster names differ
	CodeVersion   = "version"   // no protocol version in common
	CodeUID       = "uid"       // a newer incarnation is known at the caller's address
	CodeAddress   = "address"   // the caller claims the address of the node it dialed, or of another live node
	CodeRemoved   = "removed"   // the caller was removed from the cluster; control messages still pass
	CodeBusy      = "busy"      // a limit on connections or peers is reached; try again
	CodeMalformed = "malformed" // the caller violated the protocol
	CodeClosing   = "closing"   // the node is stopping

	CodeSecret      = "secret"      // the join secret is missing or different
	CodeTLS         = "tls"         // only one side uses TLS
	CodeCertificate = "certificate" // a certificate was rejected or does not match the address
	CodeProtocol    = "protocol"    // the listener at the address speaks another protocol
)

// codeMoved refuses a connection to a remembered IP address. No caller sees it.
const codeMoved = "moved"

// RefusedError reports why a connection was refused, either by the peer or by this node when it
// checked the peer.
type RefusedError struct {
	Code   string // one of the Code constants, or a code added by a later release
	Text   string // describes the problem and its remedy for an operator
	Exceed uint64 // for CodeUID, the value that the node's UID must exceed
}

// Error returns the text.
func (e *RefusedError) Error() string { return e.Text }

func refused(code, format string, args ...any) *RefusedError {
	return &RefusedError{Code: code, Text: "remote: " + fmt.Sprintf(format, args...)}
}

// refusalOf reads the body of a refusal.
func refusalOf(body []byte) error {
	m, err := wire.Unmarshal[remotepb.Refusal](wire.KindRefusal, body)
	if err != nil {
		return err
	}
	return &RefusedError{Code: m.Code, Text: m.Text, Exceed: m.Exceed}
}

// refusedWith reports whether err is a refusal with one of the codes.
func refusedWith(err error, codes ...string) bool {
	r, ok := errors.AsType[*RefusedError](err)
	return ok && slices.Contains(codes, r.Code)
}

// denial is a refusal by this node that has not yet been sent to the dialing node.
type denial struct {
	*RefusedError
	justReplaced bool // the caller is the previous incarnation, which is not worth a warning
}

func deny(code, format string, args ...any) error {
	return denial{RefusedError: refused(code, format, args...)}
}

// denyUID returns the denial for a UID that is too low: it must be greater than exceed.
func denyUID(exceed uint64, format string, args ...any) denial {
	e := refused(CodeUID, format, args...)
	e.Exceed = exceed
	return denial{RefusedError: e}
}

// IncarnationError reports that the node at an address is not the incarnation that the message was
// for.
type IncarnationError struct {
	Address string
	Want    uint64 // the UID that the message was addressed to
	Got     uint64 // the UID of the node now at the address
}

// Error names the address and both UIDs.
func (e *IncarnationError) Error() string {
	return fmt.Sprintf("remote: %s now has UID %x, not %x", e.Address, e.Got, e.Want)
}

// wrongNodeError reports that an address has led to another node than the one that holds it.
type wrongNodeError struct{ dialed, answered string }

func (e *wrongNodeError) Error() string {
	return fmt.Sprintf("remote: %s leads to %s; if this persists, check its DNS record", e.dialed, e.answered)
}
