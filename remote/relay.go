package remote

import (
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
)

// Only the node to which a client has a tunnel can reach it. When that node passes a message
// of the client on, it gives the sender an id of its own, which holds the address and the id
// of the client's actor:
//
//	$ask/web~client:1/7        for $ask/7 at web~client:1
//	$via/web~client:1/printer  for any other
//
// Other nodes answer to it as they answer to any node, and this one passes the answer on.

const viaPrefix = "$via/"

// viaID returns the id under which a client's actor is reached through this node.
func viaID(address, id string) string {
	if corr, ok := strings.CutPrefix(id, askPrefix); ok {
		return askPrefix + address + "/" + corr
	}
	return viaPrefix + address + "/" + id
}

// parseViaID returns the client's actor that an id of this node stands for, nil if it is none.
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

// relay is the inlet of such an id. Messages pass as they are: this node need not know their
// types.
type relay struct {
	r  *Remote
	to *pa.PID
}

// Deliver passes a message on.
func (v relay) Deliver(from *pa.PID, header map[string]string, msg any) {
	v.r.sys.SetAskTarget(v.to, nil) // if it is an asker, this is the answer
	v.r.sys.Proto().Root.Send(v.to, &pa.MessageEnvelope{Header: header, Message: msg, Sender: from})
}

// encoded is a message that is passed on.
type encoded struct {
	typ     string
	payload []byte
}
