package durable

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Kinds returns the sorted names of the kinds that were passed to [Host] or [Proxy].
func Kinds(n *clusterd.Node) ([]string, error) {
	d, err := driverOf(n)
	if err != nil {
		return nil, err
	}
	return d.Runtime().KindNames(), nil
}

// Timing is how long the messages for a kind took on a node.
type Timing = router.Timing

// Timings returns the message timings of each kind since this node started, sorted by name. Waiting
// is the time until a message is handled, and excludes its durable write. One message in 64 is
// measured.
func Timings(n *clusterd.Node) (all []Timing) {
	d, err := driverOf(n)
	if err != nil {
		return nil
	}
	return d.Runtime().Timings()
}
