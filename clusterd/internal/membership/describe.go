package membership

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/roster"
	"github.com/pando-go/pando/seedjoin/member"
)

// describe changes this node's Info. The version in its record orders the changes, so they may
// arrive in any order.
func (e *Engine) describe(d Describe) error {
	info := d.Info.Canonical()
	info.Protocol, info.Finalized = e.cfg.Info.Protocol, e.cfg.Info.Finalized
	info.NonVoting, info.Leaving = e.cfg.Info.NonVoting, e.cfg.Info.Leaving
	if err := info.Validate(); err != nil {
		return wrapMalformed(err)
	}
	e.cfg.Info = info
	if !e.id.IsZero() && !sameInfo(&e.ownRecord().Own.Info, &info) {
		e.updateOwnRecord(e.markPresent)
	}
	return nil
}

func sameInfo(a, b *member.Info) bool {
	return roster.SamePlacement(a, b) && a.Version == b.Version && slices.Equal(a.Meta, b.Meta)
}
