package entities

import (
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Counts holds the numbers of messages that a runtime has not handled.
type Counts struct {
	Undelivered int    // sends that were given up
	DroppedAsks uint64 // asks that had expired
	Refused     uint64 // messages that found a full queue
}

// Counts returns the counts since the runtime started.
func (rt *Runtime) Counts() Counts {
	c := Counts{Undelivered: int(rt.undeliveredSends.Load())}
	for _, k := range rt.kinds { // order: sums
		c.DroppedAsks += k.shed.droppedAsks.Load()
		c.Refused += k.shed.refused.Load()
	}
	return c
}

// KindNames returns the sorted names of the runtime's kinds.
func (rt *Runtime) KindNames() []string { return slices.Sorted(maps.Keys(rt.kinds)) }

// Timings returns the message timings of each kind, sorted by name.
func (rt *Runtime) Timings() (all []router.Timing) {
	for _, name := range rt.KindNames() {
		k := rt.kinds[name]
		all = append(all, router.Timing{Kind: name, Waiting: k.waiting.Durations(), Handling: k.handling.Durations()})
	}
	return all
}
