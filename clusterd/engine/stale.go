package engine

// stale lists what an engine has derived from its views and facts, and has to derive anew
// before it is next used. Whoever changes something marks what follows from it; nothing
// is worked out before an input has been taken in as a whole.
type stale uint16

const (
	stalePeers        stale = 1 << iota // whom this node deals with: members changed
	staleBusy                           // whether somebody comes or goes: views or facts changed
	staleReachability                   // who is unreachable, and so who leads: rows or members changed
	staleRows                           // the same, but the next beat will do
	staleLinks                          // the broken links
	staleLead                           // what a leader has to do
	staleHosting                        // whether what is hosted here may have a lease: views or facts changed
	staleSnapshot                       // what users are shown, but for the list of members
	staleMembers                        // that list
)

func (s *stale) mark(what stale) { *s |= what }

func (s *stale) markIf(so bool, what stale) {
	if so {
		s.mark(what)
	}
}

func (s *stale) has(what stale) bool { return *s&what != 0 }

// take reports whether any of it is stale, and counts on the caller to derive it anew.
func (s *stale) take(what stale) bool {
	was := s.has(what)
	*s &^= what
	return was
}
