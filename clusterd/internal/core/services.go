package core

// Loader is an attached service whose data a node needs before it is ready or runs entities.
type Loader interface {
	// Loaded reports whether the incarnation with this UID need no longer wait for the service. The
	// service calls Node.Poke when that becomes true.
	Loaded(uid uint64) bool
}
