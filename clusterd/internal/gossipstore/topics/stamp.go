package topics

import (
	"strconv"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// Stamp lets a node recognize the late publications of a gateway that a client has abandoned.
//
// It travels as the id of the publication's sender. Unlike a header,
// a sender is encoded only once per connection.
type Stamp struct {
	Client    uint64 // random
	Failovers uint64 // how many gateways the client has abandoned
}

const stampPrefix = "$publisher/"

// ID returns the sender's id that carries the stamp.
func (s Stamp) ID() string {
	return stampPrefix + strconv.FormatUint(s.Client, 36) + "/" + strconv.FormatUint(s.Failovers, 36)
}

// StampOf returns the stamp of a message, if it has one.
func StampOf(msg any) (Stamp, bool) {
	text, ok := strings.CutPrefix(pa.UnwrapEnvelopeSender(msg).GetId(), stampPrefix)
	if !ok {
		return Stamp{}, false
	}
	first, second, _ := strings.Cut(text, "/")
	client, err1 := strconv.ParseUint(first, 36, 64)
	failovers, err2 := strconv.ParseUint(second, 36, 64)
	return Stamp{client, failovers}, err1 == nil && err2 == nil
}

// Relayed returns a received publication in the form in which sys passes it on. A stamp gets the
// address of sys, and any other sender is discarded.
func Relayed(sys *actor.System, msg any) any {
	m, header := Unwrap(msg)
	if id := pa.UnwrapEnvelopeSender(msg).GetId(); strings.HasPrefix(id, stampPrefix) {
		return &pa.MessageEnvelope{Message: m, Header: header, Sender: pa.NewPID(sys.Address(), id)}
	}
	return Wrap(m, header)
}

// IgnoreReplies discards what other nodes send to a stamp when its publication becomes a dead letter.
func IgnoreReplies(sys *actor.System) {
	sys.ServiceHandle().HandlePrefix(stampPrefix, inbox.Func(func(*pa.PID, any) {}))
}
