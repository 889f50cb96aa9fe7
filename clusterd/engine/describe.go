package engine

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/internal/roster"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// describe changes what this node tells of itself. Its own counter orders the
// changes, so they may overtake one another on their way.
func (e *Engine) describe(d Describe) error {
	info := d.Info.Canonical()
	info.Protocol, info.Finalized = e.cfg.Info.Protocol, e.cfg.Info.Finalized
	info.NonVoting, info.Leaving = e.cfg.Info.NonVoting, e.cfg.Info.Leaving
	if err := info.Validate(); err != nil {
		return faulty(err)
	}
	e.cfg.Info = info
	if !e.id.IsZero() && !sameInfo(&e.own().Own.Info, &info) {
		e.restate(e.introduce)
	}
	return nil
}

func sameInfo(a, b *member.Info) bool {
	return roster.SamePlace(a, b) && a.Version == b.Version && slices.Equal(a.Meta, b.Meta)
}
