package commitlog

// Level is how many replicas must store a change before its outputs are released. The values are those
// of durable.Level.
type Level uint8

// The levels.
const (
	Quorum Level = iota // a majority
	Async               // none: the backend has only accepted the change
	All                 // every replica

	levels = int(All) + 1
)

// Stronger returns the level that needs more replicas.
func Stronger(a, b Level) Level {
	switch {
	case a == All || b == All:
		return All
	case a == Quorum || b == Quorum:
		return Quorum
	}
	return Async
}
