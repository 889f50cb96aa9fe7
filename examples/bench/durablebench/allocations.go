//go:build linux

package main

import (
	"context"
	"fmt"
	"net/http"
	"runtime/metrics"
	"strconv"
)

const allocationsPath = "/allocations"

// serveAllocations reports how many objects this server has allocated on the heap.
func serveAllocations(w http.ResponseWriter, _ *http.Request) {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:objects"}}
	metrics.Read(sample)
	fmt.Fprint(w, sample[0].Value.Uint64())
}

// allocations returns the sum over all servers. One that does not report its allocations counts as 0.
func (s *system) allocations(ctx context.Context) (sum float64) {
	if !s.spec.isPando() {
		return 0
	}
	for node := range s.servers {
		text, _ := s.get(ctx, node, allocationsPath)
		n, _ := strconv.ParseFloat(string(text), 64)
		sum += n
	}
	return sum
}
