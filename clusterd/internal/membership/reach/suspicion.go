package reach

import (
	"slices"

	"github.com/pando-go/pando/seedjoin/member"
)

// maxNeeded is how many suspecting members make a member unreachable, however many others are
// heard.
const maxNeeded = 3

// Needed returns how many suspecting members make a member unreachable for a node that
// heard this many other members recently: min(3, 1 + heard).
func Needed(heard int) int { return min(maxNeeded, 1+heard) }

// Count returns how many observers suspect each subject. Only observers that
// counts accepts are counted: members that no acknowledged view removes.
func Count(rows []*Row, counts func(observer member.Node) bool) map[member.Node]int {
	suspecters := make(map[member.Node]int)
	for _, r := range rows {
		if len(r.Accused) == 0 || !counts(r.Observer) {
			continue
		}
		for _, subject := range r.Accused {
			suspecters[subject]++
		}
	}
	return suspecters
}

// Observers says what a node knows of those who write rows.
type Observers struct {
	Counts func(member.Node) bool // it is a member that no acknowledged view removes
	Hears  func(member.Node) bool // it answered this node recently
	Needed func() int             // how many suspecting members it takes: see [Needed]
}

// Unreachable returns, sorted, the subjects that enough members suspect. It ignores observers that
// would be unreachable themselves and that this node does not hear. A dead member cannot withdraw
// its suspicions, which could block the quorum that would remove it.
func (o Observers) Unreachable(rows []*Row, subject func(member.Node) bool) []member.Node {
	all := o.suspectedBy(rows, o.Counts, subject)
	if len(all) == 0 {
		return nil
	}
	return o.suspectedBy(rows, func(n member.Node) bool {
		return o.Counts(n) && (!member.Contains(all, n) || o.Hears(n))
	}, subject)
}

func (o Observers) suspectedBy(rows []*Row, counts, subject func(member.Node) bool) []member.Node {
	suspecters := Count(rows, counts)
	if len(suspecters) == 0 {
		return nil
	}
	needed := o.Needed()
	var unreachable []member.Node
	for n, count := range suspecters { // order: sorted below
		if count >= needed && subject(n) {
			unreachable = append(unreachable, n)
		}
	}
	slices.SortFunc(unreachable, member.Node.Compare)
	return unreachable
}
