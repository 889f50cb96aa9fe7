package core

import (
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/seedjoin/member"
)

// views is the engine as [seedjoin.Views].
type views struct {
	engine  *membership.Engine
	downing downing.Strategy
}

func (v views) Quorum(have func(member.Node) bool) bool {
	held := v.engine.InspectViews()
	return downing.MayAct(v.downing, held.Decided.Members, have) || downing.MayAct(v.downing, held.Acked.Members, have)
}

func (v views) Removes(n member.Node) bool {
	held := v.engine.InspectViews()
	return held.Decided.Find(n) != nil && held.Acked.Find(n) == nil
}
