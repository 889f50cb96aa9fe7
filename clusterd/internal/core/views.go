package core

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// views is the engine as [seedjoin.Views].
type views struct {
	engine *engine.Engine
	quorum quorum
}

// quorum is as [downing.Strategy.Quorum].
type quorum = func(*member.View, func(member.Node) bool) bool

// quorumOfOthers returns what lets other members act. While the strategy changes that is less
// than this node asks for.
func quorumOfOthers(s downing.Strategy) quorum {
	if both, ok := s.(interface {
		Either(*member.View, func(member.Node) bool) bool
	}); ok {
		return both.Either
	}
	return cmp.Or[downing.Strategy](s, downing.KeepMajority{}).Quorum
}

func (v views) Quorum(have func(member.Node) bool) bool {
	held := v.engine.InspectViews()
	return v.quorum(held.Decided, have) || v.quorum(held.Acked, have)
}

func (v views) Removes(n member.Node) bool {
	held := v.engine.InspectViews()
	return held.Decided.Find(n) != nil && held.Acked.Find(n) == nil
}
