package core

import (
	"cmp"
	"math/rand/v2"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config configures the engine and the join machine of a core. Self, Rand and Join.Name are
// required, and Join.Seeds unless FoundAlone is set.
type Config struct {
	membership.Config // Rand is read by New only: each part gets a generator of its own

	// Join configures the join machine. Its Self, Info, Rand, Without, Leased, Views and durations
	// are derived from Config, and its Contacts, Shun and Former from Former.
	Join   seedjoin.Config
	Former RejoinState // from the previous incarnation; zero = there was none
}

// parts returns the configurations of the engine and the join machine. Both get the node's protocol
// versions: the engine publishes them, and the machine sends them in its Join.
func (c Config) parts() (membership.Config, seedjoin.Config) {
	e, j := c.Config, c.Join
	v := cmp.Or(j.Versions, seedjoin.Versions{Min: member.MinProtocol, Max: member.Protocol})
	e.Info.Protocol = v.Max
	t := cmp.Or(e.Timing, engine.Lan())
	j.Self, j.Info, j.Without, j.Versions = e.Self, e.Info, disabledJoinRules(e.Without), v
	j.Found, j.Retry, j.GiveUp = t.Found, t.Retry, t.GiveUp
	j.Contacts, j.Shun, j.Former = c.Former.Contacts, c.Former.Shun, c.Former.Cluster
	_, j.Leased = e.Downing.(downing.Leased)
	e.Rand, j.Rand = splitRand(c.Rand), splitRand(c.Rand)
	return e, j
}

// disabledJoinRules returns those rules of s that belong to the join machine.
func disabledJoinRules(s rules.Set) seedjoin.DisabledRules {
	return seedjoin.DisabledRules{
		S1Silence: s.Has(rules.S1Silence), S2Promise: s.Has(rules.S2Promise), S3Invite: s.Has(rules.S3Invite),
		S4Names: s.Has(rules.S4Names), S5Void: s.Has(rules.S5Void),
	}
}

// splitRand draws a generator from another, so that one part's draws do not shift
// the other's. nil stays nil, which the parts report as a fault.
func splitRand(r *rand.Rand) *rand.Rand {
	if r == nil {
		return nil
	}
	return rand.New(rand.NewPCG(r.Uint64(), r.Uint64()))
}
