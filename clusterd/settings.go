package clusterd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/seedjoin"
)

// settings returns what a cluster compares when a node joins. A node with another lease duration or
// a shorter wait for suspicions would break what the others rely on, so those must match.
// Differences in settings that do not affect safety are only reported.
func (c *Config) settings() []seedjoin.Setting {
	list := append(c.safetySettings(), []seedjoin.Setting{
		{Key: "gossip", Value: c.Gossip.String(), Rule: seedjoin.MayDiffer},
		{Key: "min-members", Value: c.minimums(), Rule: seedjoin.MayDiffer},
		{Key: "timing.gossip", Value: c.Timing.Gossip.String(), Rule: seedjoin.MayDiffer},
		{Key: "timing.leave", Value: c.Timing.Leave.String(), Rule: seedjoin.MayDiffer},
		{Key: "timing.retry", Value: c.Timing.Retry.String(), Rule: seedjoin.MayDiffer},
	}...)
	if c.NextTiming != (engine.Timing{}) || c.NextDowning != nil {
		next := Config{Timing: cmp.Or(c.NextTiming, c.Timing), Downing: cmp.Or(c.NextDowning, c.Downing)}
		for _, s := range next.safetySettings() {
			list = append(list, seedjoin.Setting{Key: seedjoin.NextPrefix + s.Key, Value: s.Value, Rule: seedjoin.MayDiffer})
		}
	}
	for _, k := range slices.Sorted(maps.Keys(c.Settings)) {
		rule := seedjoin.MustMatch
		if slices.Contains(c.OptionalSettings, k) {
			rule = seedjoin.MayMiss
		}
		list = append(list, seedjoin.Setting{Key: "user." + k, Value: c.Settings[k], Rule: rule})
	}
	return list
}

// safetySettings returns the settings that must match on all nodes.
func (c *Config) safetySettings() []seedjoin.Setting {
	t := c.Timing
	return []seedjoin.Setting{
		{Key: "downing", Value: c.Downing.String()},
		{Key: "timing.accuse", Value: t.Accuse.String()},
		{Key: "timing.found", Value: t.Found.String()},
		{Key: "timing.give-up", Value: t.GiveUp.String()},
		{Key: "timing.heartbeat", Value: t.Heartbeat.String()},
		{Key: "timing.lease", Value: t.LeaseFor.String()},
		{Key: "timing.stable-after", Value: t.StableAfter.String()},
	}
}

// minimums is MinMembers and MinByRole as text: "3 store:2".
func (c *Config) minimums() string {
	var text strings.Builder
	fmt.Fprint(&text, max(1, c.MinMembers))
	for _, role := range slices.Sorted(maps.Keys(c.MinByRole)) {
		fmt.Fprintf(&text, " %s:%d", role, c.MinByRole[role])
	}
	return text.String()
}
