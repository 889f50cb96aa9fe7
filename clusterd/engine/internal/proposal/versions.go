package proposal

import "github.com/pando-go/pando/clusterd/engine/member"

// span is what has to fit together in a view: the newest version of the protocol that all
// members speak, and the newest that somebody wants finalized.
type span struct{ protocol, finalized uint32 }

// add takes one more member in, unless that would tear the span.
func (s *span) add(i *member.Info) bool {
	next := span{min(s.protocol, i.Speaks()), max(s.finalized, i.Finalized)}
	if next.protocol < next.finalized {
		return false
	}
	*s = next
	return true
}

// spanned returns the span of the members that stay, with those of their wishes that
// can be granted.
func (d *draft) spanned() span {
	s := span{protocol: ^uint32(0), finalized: d.finalized}
	for i := range d.next.Members {
		s.protocol = min(s.protocol, d.next.Members[i].Info.Speaks())
	}
	for i := range d.next.Members {
		s.add(&d.next.Members[i].Info)
	}
	return s
}
