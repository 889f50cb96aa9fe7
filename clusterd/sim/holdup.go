package sim

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/core"
)

// holdup delays or loses some kinds of messages between some nodes, while all others flow.
// A cut or a bad link stops heartbeats and gossip too, and a node that hears those catches up
// at once. So only this keeps a node behind in the consensus while it has a lease.
type holdup struct {
	kinds    []string
	from, to []int
	most     time.Duration // of the delay, which is drawn for each message; never = they are lost
}

// holdupKinds are the kinds of messages that a holdup may name: their types, in lower case.
var holdupKinds = []string{"prepare", "promise", "accept", "ack", "refusal", "commit", "pending", "delta", "heartbeat", "gone"}

// holdUp runs `delay K A > B D`, or with lost `lose K A > B`.
func holdUp(lost bool) func(*Sim, []string) ([]string, error) {
	return func(s *Sim, args []string) (_ []string, err error) {
		h, text := holdup{most: never}, strings.Join(args, " ")
		for len(args) > 0 && slices.Contains(holdupKinds, args[0]) {
			h.kinds, args = append(h.kinds, args[0]), args[1:]
		}
		if len(h.kinds) == 0 || !slices.Contains(args, ">") || slices.Contains(args, "|") {
			return nil, fmt.Errorf("%w: it takes some of %v, and two lists of nodes with > between them", ErrCommand, holdupKinds)
		}
		if !lost {
			if h.most, err = span(args[len(args)-1:]); err != nil {
				return nil, err
			}
			h.most, args = min(h.most, longest), args[:len(args)-1]
		}
		if h.from, h.to, _, err = groups(args); err != nil {
			return nil, err
		}
		s.recordAction("hold up %s", text)
		s.holdups = append(s.holdups, h)
		s.trouble()
		return nil, nil
	}
}

// heldUp returns how much later than others a packet arrives; never = it is lost.
func (s *Sim) heldUp(from, to int, p *core.Packet) time.Duration {
	if len(s.holdups) == 0 || p.Engine == nil {
		return 0
	}
	kind := strings.ToLower(reflect.TypeOf(p.Engine.Body).Elem().Name())
	for _, h := range s.holdups {
		switch {
		case !slices.Contains(h.kinds, kind) || !slices.Contains(h.from, from) || !slices.Contains(h.to, to):
		case h.most == never:
			return never
		default:
			return time.Duration(s.rng.Int64N(int64(h.most) + 1))
		}
	}
	return 0
}

// holdsUpHeartbeats reports whether a restart may go unnoticed: members learn of it by a heartbeat that fails.
func (s *Sim) holdsUpHeartbeats() bool {
	return slices.ContainsFunc(s.holdups, func(h holdup) bool { return slices.Contains(h.kinds, "heartbeat") })
}

// unreliable reports whether the network is an excuse for the removal of anybody.
func (s *Sim) unreliable() bool { return s.cfg.Link.bad() || len(s.holdups) > 0 }
