package brokenlink

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/removal"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// Links are the broken links that a node knows of, sorted. They are immutable.
type Links []link

// link is a broken link, its lower end first.
type link struct {
	downing.Link
	since time.Time // when it was first collected
}

// Update returns the links that an observer at either end reports, if counts accepts it. Those that
// were broken before keep their age.
func (former Links) Update(now time.Time, rows []*reach.Row, counts func(observer member.Node) bool) Links {
	var links Links
	for _, row := range rows {
		if len(row.Around) == 0 || !counts(row.Observer) {
			continue
		}
		for _, n := range row.Around {
			links = append(links, link{between(row.Observer, n), now})
		}
	}
	slices.SortFunc(links, link.compare)
	links = slices.CompactFunc(links, func(a, b link) bool { return a.Link == b.Link })
	for was, is := range member.Pairs(former, member.Each(links), func(a, b *link) int { return a.compare(*b) }) {
		if was != nil && is != nil {
			is.since = was.since
		}
	}
	return links
}

// Pairs returns the links without their age.
func (links Links) Pairs() []downing.Link {
	var pairs []downing.Link
	for _, l := range links {
		pairs = append(pairs, l.Link)
	}
	return pairs
}

// Equal reports whether two lists have the same links, whatever their age.
func (links Links) Equal(others Links) bool {
	return slices.EqualFunc(links, others, func(a, b link) bool { return a.Link == b.Link })
}

func between(a, b member.Node) downing.Link {
	if a.Compare(b) > 0 {
		a, b = b, a
	}
	return downing.Link{A: a, B: b}
}

func (l link) compare(o link) int { return cmp.Or(l.A.Compare(o.A), l.B.Compare(o.B)) }

// MembersToRemove returns the members of v that have to go. The set covers all broken links between
// healthy members, so a node that loses its links one after another goes alone. Only ends of a link
// that has been broken for timeout are returned.
func (links Links) MembersToRemove(now time.Time, timeout time.Duration, v *memberstate.View, s downing.Strategy, healthy func(member.Node) bool) []member.Node {
	var broken []downing.Link
	var ends []member.Node // of links that have lasted
	for _, l := range links {
		if !healthy(l.A) || !healthy(l.B) {
			continue
		}
		broken = append(broken, l.Link)
		if now.Sub(l.since) >= timeout {
			ends = append(ends, l.A, l.B)
		}
	}
	if len(ends) == 0 {
		return nil
	}
	return slices.DeleteFunc(removal.Cover(v, broken, s), func(n member.Node) bool { return !slices.Contains(ends, n) })
}

// BlocksJoiner reports whether a joiner has a broken link to a member of v: it would be removed for
// that again.
func (links Links) BlocksJoiner(joiner member.Node, v *memberstate.View) bool {
	return slices.ContainsFunc(links, func(l link) bool {
		return l.A == joiner && v.Find(l.B) != nil || l.B == joiner && v.Find(l.A) != nil
	})
}
