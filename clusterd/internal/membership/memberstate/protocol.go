package memberstate

import "github.com/pando-go/pando/seedjoin/member"

// Protocol returns the newest protocol version that all members of the view support. It depends
// only on the view, so all nodes with that view agree on it. It decreases when an older node joins;
// see [View.Finalized].
func (v *View) Protocol() uint32 {
	return minVersion(v, (*member.Info).Speaks)
}

// Finalized returns the finalized protocol version, at least 1. Every member of this view and of
// all later views supports it.
func (v *View) Finalized() uint32 {
	return minVersion(v, func(i *member.Info) uint32 { return max(1, i.Finalized) })
}

func minVersion(v *View, of func(*member.Info) uint32) uint32 {
	if len(v.Members) == 0 {
		return 1
	}
	version := of(&v.Members[0].Info)
	for i := range v.Members {
		version = min(version, of(&v.Members[i].Info))
	}
	return version
}
