package remote

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// exposure is the set of names that other nodes may reach. Generated ids and chosen names have different
// rules.
//
// A generated id is a capability. It ends in random bits, so a node can know it only by receiving it, in a
// message or as a sender. It needs no declaration, so refs can be passed around freely. See
// actor.ReachKnown.
//
// A chosen name can be guessed. It is reachable only if it is exposed here, or if the actor has sent a
// message to another node under this name, because replies must then reach it.
type exposure struct {
	mu       sync.RWMutex
	names    map[string]struct{}
	prefixes []string
	senders  map[string]struct{} // names of actors that have sent to other nodes
	prunedAt time.Time
}

// maxExposedSenders bounds exposure.senders.
const maxExposedSenders = 1 << 16

// checkExpose reports entries of Config.Expose that can never match.
func checkExpose(names []string) error {
	var faults []error
	for _, n := range names {
		if n == "" || strings.HasPrefix(n, "$") || len(n) > wire.MaxText {
			faults = append(faults, fmt.Errorf("Expose: invalid actor name %.100q; names that begin with '$' are reserved", n))
		}
	}
	return errors.Join(faults...)
}

// Expose permanently adds names to Config.Expose. It is safe for concurrent use.
func (r *Remote) Expose(names ...string) {
	x := r.exposure
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, n := range names {
		if prefix, ok := strings.CutSuffix(n, "*"); ok {
			if !slices.Contains(x.prefixes, prefix) {
				x.prefixes = append(x.prefixes, prefix)
			}
		} else {
			x.names[n] = struct{}{}
		}
	}
}

func (x *exposure) has(name string) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if _, ok := x.names[name]; ok {
		return true
	}
	for _, p := range x.prefixes {
		if strings.HasPrefix(name, p) {
			return true
		}
	}
	_, ok := x.senders[name]
	return ok
}

// exposeSender exposes a named local actor that sends to another node, so that answers reach it.
func (r *Remote) exposeSender(id string) {
	if strings.HasPrefix(id, "$") || r.exposure.has(id) || r.sys.Reach(id) != actor.ReachNamed {
		return
	}
	x := r.exposure
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.senders) >= maxExposedSenders && time.Since(x.prunedAt) >= time.Minute {
		x.prunedAt = time.Now()
		maps.DeleteFunc(x.senders, func(id string, _ struct{}) bool { // remove the actors that have stopped
			_, ok := r.sys.Proto().ProcessRegistry.GetLocal(id)
			return !ok
		})
		if len(x.senders) <= maxExposedSenders/2 { // pruning freed enough that the next one need not be delayed
			x.prunedAt = time.Time{}
		}
	}
	if len(x.senders) >= maxExposedSenders {
		return // replies to this actor are refused, with an error that says to expose it
	}
	x.senders[id] = struct{}{}
}

// checkExposed returns why another node may not address an id, or nil if it may.
func (r *Remote) checkExposed(id string) error {
	switch r.sys.Reach(id) {
	case actor.ReachKnown:
		return nil
	case actor.ReachNamed:
		bare := id
		if i := strings.LastIndexByte(id, '#'); i >= 0 {
			bare = id[:i] // names contain no '#', so the suffix is a UID
		}
		if r.exposure.has(bare) || r.sys.Exposed(bare) {
			return nil
		}
		if strings.Contains(bare, "/$") {
			return actor.ErrNoActor // an unnamed child of an earlier incarnation
		}
		return fmt.Errorf("%w: %s does not expose %.100q; add it to Expose on that node", actor.ErrNotExposed, r.self.Address, bare)
	}
	if strings.HasPrefix(id, "$") {
		return actor.ErrNoActor // this includes the ids of an earlier incarnation, which peers may legitimately use
	}
	return fmt.Errorf("%w: %.100q at %s is reserved", actor.ErrNotExposed, id, r.self.Address)
}

// staysExposed reports whether an id is reached without [actor.ServiceHandle.SetExposed], which can be
// revoked.
func (r *Remote) staysExposed(id string) bool {
	bare, _, _ := actor.CutUID(id)
	return r.sys.Reach(id) == actor.ReachKnown || r.exposure.has(bare)
}

// rejectSystem handles a system message whose target is not exposed. A watcher receives Terminated, as if
// the actor did not exist.
func (p *peer) rejectSystem(m *remotepb.System, reason error) {
	var msg any
	switch m.Op {
	case remotepb.System_OP_WATCH:
		msg = &pa.Watch{Watcher: &pa.PID{Address: p.address, Id: m.Other}}
		p.control.pushSystem(systemMessage{
			op: remotepb.System_OP_TERMINATED, target: m.Other, other: m.Target, why: uint32(pa.TerminatedReason_NotFound), watch: m.Watch,
		})
	case remotepb.System_OP_STOP:
		msg = &pa.Stop{}
	default:
		return // an unwatch needs no action, since its watch was rejected too
	}
	p.r.rejectMessage(m.Target, nil, msg, reason)
}

// rejectMessage makes a dead letter of a message that may not reach its receiver. An ask fails with the
// reason.
func (r *Remote) rejectMessage(id string, from *pa.PID, msg any, reason error) {
	if errors.Is(reason, actor.ErrNotExposed) {
		r.count.notExposed.Add(1)
	}
	r.sys.DeadLetter(&pa.PID{Address: r.self.Address, Id: id}, from, msg, reason)
}
