package durable

import (
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// Kinds returns the names of the kinds that [Host] or [Proxy] was given, sorted. Any
// goroutine.
func Kinds(n *clusterd.Node) ([]string, error) {
	s, err := serviceOf(n)
	if err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(s.kinds)), nil
}

// Timing is how long the messages for a kind took on a node.
type Timing = router.Timing

// Timings returns the message timings of each kind since this node started, sorted by name. Waiting
// is the time until a message is handled, and excludes its durable write. One message in 64 is
// measured.
func Timings(n *clusterd.Node) (all []Timing) {
	s, err := serviceOf(n)
	if err != nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(s.kinds)) {
		k := s.kinds[name]
		all = append(all, Timing{Kind: name, Waiting: k.waiting.Durations(), Handling: k.handling.Durations()})
	}
	return all
}
