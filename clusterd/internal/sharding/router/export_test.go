package router

// Measure switches between one message in 64 and none, while no message is under way.
func Measure(on bool) {
	sampleMask = 0
	if on {
		sampleMask = 63
	}
}

// RoutedKinds returns how many kinds have a table of routes.
func (r *Router) RoutedKinds() int { return len(*r.table.kinds.Load()) }
