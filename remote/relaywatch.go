package remote

import (
	"strings"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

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
