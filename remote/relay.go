package remote

import (
	"bytes"
	"strings"
	"sync"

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

// relayDecoder returns a decoder that leaves relayed messages encoded.
func relayDecoder(typ string) decoder {
	return func(payload []byte, keep bool) (any, error) {
		if !keep {
			payload = bytes.Clone(payload)
		}
		return encoded{typ, payload}, nil
	}
}

// relayedWatches lets other nodes watch the actors of this node's clients. It stands in for every id from
// viaID, and watches the client's actor under that id until it ends. An Unwatch is not passed on, because it
// could overtake the Watch of another node.
type relayedWatches struct {
	pa.Process // the dead letters, for user messages
	r          *Remote

	mu       sync.Mutex
	watchers map[string]*pa.PIDSet // by relayed id
}

// isRelayedActor reports whether id stands for an actor of a client, and not for its ask.
func isRelayedActor(id string) bool { return strings.HasPrefix(id, viaPrefix) && parseViaID(id) != nil }

// SendSystemMessage handles a Watch or Unwatch of another node, or a Terminated of the client.
func (w *relayedWatches) SendSystemMessage(self *pa.PID, message any) {
	switch m := message.(type) {
	case *pa.Watch:
		w.add(self.Id, m.Watcher)
		w.send(parseViaID(self.Id), &pa.Watch{Watcher: self}) // it is idempotent
	case *pa.Unwatch:
		w.remove(self.Id, m.Watcher)
	case *pa.Terminated:
		for _, watcher := range w.take(self.Id) {
			w.send(watcher, &pa.Terminated{Who: self, Why: m.Why})
		}
	}
}

func (w *relayedWatches) send(to *pa.PID, message any) {
	if process, ok := w.r.resolve(to); ok {
		process.SendSystemMessage(to, message)
	}
}

func (w *relayedWatches) add(id string, watcher *pa.PID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.watchers[id] == nil {
		w.watchers[id] = pa.NewPIDSet()
	}
	w.watchers[id].Add(watcher)
}

func (w *relayedWatches) remove(id string, watcher *pa.PID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if set := w.watchers[id]; set != nil && set.Remove(watcher) && set.Empty() {
		delete(w.watchers, id)
	}
}

func (w *relayedWatches) take(id string) []*pa.PID {
	w.mu.Lock()
	defer w.mu.Unlock()
	set := w.watchers[id]
	delete(w.watchers, id)
	if set == nil {
		return nil
	}
	return set.Values()
}
