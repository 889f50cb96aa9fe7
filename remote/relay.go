package remote

import (
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
)

// A client can be reached only by a node to which it has a tunnel. When that node relays a message from the
// client, it replaces the sender with a local id that encodes the address and id of the client's actor:
//
//	$ask/web~client:1/7        for $ask/7 at web~client:1
//	$via/web~client:1/printer  for any other
//
// Other nodes reply to that id as usual, and this node relays the reply to the client.

// viaPrefix is also known to package actor, which writes such ids into the JSON of refs.
const viaPrefix = "$via/"

// viaID returns the id under which a client's actor is reached through this node.
func viaID(address, id string) string {
	if corr, ok := strings.CutPrefix(id, askPrefix); ok {
		return askPrefix + address + "/" + corr
	}
	return viaPrefix + address + "/" + id
}

// parseViaID reverses viaID. It returns nil if id does not refer to a client's actor.
func parseViaID(id string) *pa.PID {
	rest, asker := strings.CutPrefix(id, askPrefix)
	if !asker && !strings.HasPrefix(id, viaPrefix) {
		return nil
	}
	address, rest, ok := strings.Cut(strings.TrimPrefix(rest, viaPrefix), "/")
	if !ok || !actor.IsTunnelAddress(address) || !wire.CheckAddress(address) {
		return nil
	}
	if asker {
		rest = askPrefix + rest
	}
	return &pa.PID{Address: address, Id: rest}
}

// relay is the inlet for an id from viaID. It forwards messages without decoding them, so this node need
// not know their types.
type relay struct {
	r  *Remote
	to *pa.PID
}

// Deliver forwards a message to the client.
func (v relay) Deliver(from *pa.PID, header map[string]string, msg any) {
	v.r.sys.SetAskTarget(v.to, nil) // if v.to is a pending ask, this is its reply
	v.r.sys.Proto().Root.Send(v.to, &pa.MessageEnvelope{Header: header, Message: msg, Sender: from})
}

// encoded is a relayed message, which stays encoded.
type encoded struct {
	typ     string
	payload []byte
}
