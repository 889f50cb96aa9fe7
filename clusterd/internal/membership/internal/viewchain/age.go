package viewchain

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
)

// age tells when a view was learnt to be decided, here or by a member before this one.
type age struct {
	number uint64
	at     time.Time
}

// maxAges is how many points in time are remembered at most, spread over the life of a tombstone:
// pruning is that much coarser than the clock.
const maxAges = 144

func (c *Chain) recordAge(number uint64, now time.Time, keep time.Duration) {
	if n := len(c.ages); n > 1 && now.Sub(c.ages[n-2].at) < keep/maxAges {
		c.ages[n-1] = age{number, now}
	} else {
		c.ages = append(c.ages, age{number, now})
	}
	for len(c.ages) > 1 && now.Sub(c.ages[1].at) > keep {
		c.ages = c.ages[1:]
	}
}

// Ages returns the ages of the views, for a joiner.
func (c *Chain) Ages(now time.Time) *message.Ages {
	ages := &message.Ages{}
	for _, a := range c.ages {
		ages.Views = append(ages.Views, message.Age{Number: a.number, Age: now.Sub(a.at)})
	}
	return ages
}

// InheritAges takes what a joiner was told, before it learns its first view. The time that the
// message took is not counted, so no view seems older than it is.
func (c *Chain) InheritAges(ages *message.Ages, now time.Time) {
	if ages == nil {
		return
	}
	for _, a := range ages.Views {
		c.ages = append(c.ages, age{a.Number, now.Add(-a.Age)})
	}
}

// LearntAt returns about when a view was learnt to be decided; the zero time if
// that is long ago.
func (c *Chain) LearntAt(number uint64) time.Time {
	for _, a := range c.ages {
		if a.number >= number {
			return a.at
		}
	}
	return time.Time{}
}

// LowWatermark returns the newest view so old that its tombstones may be pruned.
func (c *Chain) LowWatermark(now time.Time, keep time.Duration) uint64 {
	lowWatermark := c.Decided.Floor
	for _, a := range c.ages {
		if now.Sub(a.at) > keep {
			lowWatermark = max(lowWatermark, a.number)
		}
	}
	return lowWatermark
}

// Prunable reports whether a view with a higher low watermark would drop a tombstone.
func (c *Chain) Prunable(now time.Time, keep time.Duration) bool {
	v := c.Decided
	if len(v.Removed) == 0 {
		return false
	}
	lowWatermark := c.LowWatermark(now, keep)
	return lowWatermark > v.Floor && slices.ContainsFunc(v.Removed, func(t memberstate.Tombstone) bool { return t.View <= lowWatermark })
}
