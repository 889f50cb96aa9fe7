package sim

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

// messageFilter delays or drops some kinds of messages between some nodes, while all others flow. A
// cut or a bad link also stops heartbeats and gossip, and a node that gets those catches up at
// once. So only a filter keeps a node behind in the consensus while it has a lease.
type messageFilter struct {
	kinds    []string
	from, to []int
	maxDelay time.Duration // the delay is drawn for each message; never = they are dropped
}

// filterKinds are the kinds of messages that a filter may name: their types, in lower case.
var filterKinds = []string{"prepare", "promise", "accept", "ack", "refusal", "commit", "pending", "delta", "heartbeat", "gone"}

// cmdFilter returns the command `delay K A > B D` or, if lost is set, `lose K A > B`.
func cmdFilter(lost bool) func(*Sim, []string) ([]string, error) {
	return func(s *Sim, args []string) (_ []string, err error) {
		h, text := messageFilter{maxDelay: never}, strings.Join(args, " ")
		for len(args) > 0 && slices.Contains(filterKinds, args[0]) {
			h.kinds, args = append(h.kinds, args[0]), args[1:]
		}
		if len(h.kinds) == 0 || !slices.Contains(args, ">") || slices.Contains(args, "|") {
			return nil, fmt.Errorf("%w: it takes some of %v, and two lists of nodes with > between them", ErrCommand, filterKinds)
		}
		if !lost {
			if h.maxDelay, err = parseDuration(args[len(args)-1:]); err != nil {
				return nil, err
			}
			h.maxDelay, args = min(h.maxDelay, maxDelay), args[:len(args)-1]
		}
		if h.from, h.to, _, err = parseGroups(args); err != nil {
			return nil, err
		}
		s.recordAction("hold up %s", text)
		s.filters = append(s.filters, h)
		s.markDisturbed()
		return nil, nil
	}
}

// filterDelay returns how much later than others a packet arrives; never = it is lost.
func (s *Sim) filterDelay(from, to int, p *core.Packet) time.Duration {
	if len(s.filters) == 0 || p.Engine == nil {
		return 0
	}
	kind := strings.ToLower(reflect.TypeOf(p.Engine.Body).Elem().Name())
	for _, h := range s.filters {
		switch {
		case !slices.Contains(h.kinds, kind) || !slices.Contains(h.from, from) || !slices.Contains(h.to, to):
		case h.maxDelay == never:
			return never
		default:
			return time.Duration(s.rng.Int64N(int64(h.maxDelay) + 1))
		}
	}
	return 0
}

// filtersHeartbeats reports whether a filter names heartbeats. A restart may then go unnoticed,
// since members learn of it by a heartbeat that fails.
func (s *Sim) filtersHeartbeats() bool {
	return slices.ContainsFunc(s.filters, func(h messageFilter) bool { return slices.Contains(h.kinds, "heartbeat") })
}

// unreliable reports whether the network is bad enough to justify the removal of any node.
func (s *Sim) unreliable() bool { return s.cfg.Link.bad() || len(s.filters) > 0 }
