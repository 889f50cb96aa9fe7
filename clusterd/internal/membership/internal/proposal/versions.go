package proposal

import "github.com/pando-go/pando/seedjoin/member"

// versionRange is what has to fit together in a view: the newest version of the protocol that all
// members speak, and the newest that somebody wants finalized.
type versionRange struct{ protocol, finalized uint32 }

// add includes one more member. It refuses, and reports false, if the finalized version would
// exceed the one that all speak.
func (s *versionRange) add(i *member.Info) bool {
	next := versionRange{min(s.protocol, i.Speaks()), max(s.finalized, i.Finalized)}
	if next.protocol < next.finalized {
		return false
	}
	if next.finalized == 0 && i.Speaks() != s.protocol { // an upgrade begins, and must not finalize itself
		next.finalized = next.protocol
	}
	*s = next
	return true
}

// memberVersions returns the version range of the members that stay, including those of their
// requests to finalize that can be granted.
func (d *draft) memberVersions() versionRange {
	s := versionRange{protocol: ^uint32(0), finalized: d.finalized}
	for i := range d.next.Members {
		s.protocol = min(s.protocol, d.next.Members[i].Info.Speaks())
	}
	for i := range d.next.Members {
		s.add(&d.next.Members[i].Info)
	}
	return s
}
