package membership

// stale is a set of flags for derived state that must be recomputed before its next use. Code that
// changes a view or a fact marks what depends on it. Recomputing waits until the whole input has
// been handled.
type stale uint16

const (
	stalePeers          stale = 1 << iota // the peer table: members changed
	staleChangesPending                   // whether somebody comes or goes: views or facts changed
	staleReachability                     // who is unreachable, and so who leads: rows or members changed
	staleRows                             // the same, but it can wait for the next heartbeat tick
	staleLinks                            // the broken links
	staleLeaderActions                    // what a leader has to do
	staleHosting                          // whether what is hosted here may have a lease: views or facts changed
	staleSnapshot                         // what users are shown, but for the list of members
	staleMembers                          // that list
)

func (s *stale) mark(what stale) { *s |= what }

func (s *stale) markIf(cond bool, what stale) {
	if cond {
		s.mark(what)
	}
}

func (s *stale) has(what stale) bool { return *s&what != 0 }

// testAndClear clears the flags and reports whether any was set. The caller must then recompute.
func (s *stale) testAndClear(what stale) bool {
	was := s.has(what)
	*s &^= what
	return was
}
