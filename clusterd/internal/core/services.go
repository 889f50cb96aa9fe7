package core

import "time"

// Loader is an attached service whose data a node needs before it is ready or runs entities.
type Loader interface {
	// Loaded reports whether the incarnation with this UID need no longer wait for the service. The
	// service calls ServiceHandle.Poke when that becomes true.
	Loaded(uid uint64) bool
}

// Republisher is an attached service whose published value depends on services installed after it.
type Republisher interface {
	// Republish is called once all services are installed. It returns the final value for the key that
	// the service has published under its name, no longer than the first one.
	Republish() string
}

// TimedLeaver is an attached service that needs to know how long its hand-off may take.
type TimedLeaver interface {
	// SetLeaveDeadline is called just before Leaving, with the time at which the leave may be cut short.
	SetLeaveDeadline(time.Time)
}

// Aborter is implemented by an attached service that acquires resources when it is installed.
type Aborter interface {
	// Abort is called instead of Stop if the node fails to start.
	Abort()
}
