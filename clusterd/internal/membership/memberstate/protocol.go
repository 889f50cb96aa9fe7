package memberstate

import "github.com/pando-go/pando/seedjoin/member"

// Protocol returns the newest protocol version that all members of the view support. It depends
// only on the view, so all nodes with that view agree on it. It decreases when an older node joins;
// see [View.Finalized].
func (v *View) Protocol() uint32 {
	return minVersion(v, (*member.Info).Speaks)
}

// Finalized returns the finalized protocol version. Every member of this view and of all later views
// supports it. Until a version is [View.Required], it is the one that all members speak.
func (v *View) Finalized() uint32 {
	if required := v.Required(); required != 0 {
		return required
	}
	return v.Protocol()
}

// Required returns the highest protocol version that a member has required so far, or 0. It never decreases.
func (v *View) Required() uint32 {
	return minVersion(v, func(i *member.Info) uint32 { return i.Finalized })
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
