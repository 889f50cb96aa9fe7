// Package race tells tests whether the race detector is on. It slows them down many times, so
// simulations and randomized tests run fewer rounds then:
//
//	rounds := race.Less(20, 5)
package race

// Less returns few if the race detector is on, and all otherwise.
func Less[N ~int | ~int64 | ~uint64](all, few N) N {
	if Enabled {
		return few
	}
	return all
}

// SkipPure skips a long single-goroutine test if the race detector is on, since it can have no
// race.
func SkipPure(t interface {
	Helper()
	Skip(...any)
}) {
	t.Helper()
	if Enabled {
		t.Skip("one goroutine: without the race detector it shows as much")
	}
}
