package router

// This file serves the tests in package servicetest.

// Measure switches between timing one message in 64 and none. No message may be in flight.
func Measure(on bool) {
	sampleMask = 0
	if on {
		sampleMask = 63
	}
}

// RoutedKinds returns how many kinds have a table of routes.
func (r *Router) RoutedKinds() int { return len(*r.table.kinds.Load()) }
