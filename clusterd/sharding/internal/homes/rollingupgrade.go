package homes

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// A roll replaces nodes one by one by those of another version. Balance after each step
// would move most slots several times, often to a node that is the next to end. So while
// hosts differ in version
//
//   - what has come to the newest version stays where it is,
//   - what loses its home goes to a node of that version,
//   - a node of that version gets its share from those of others, which give away nothing else.
//
// The newest version is that of the host that became Up last, so going back is a roll too.

// rollWait is how long a view may last before its coordinator takes the versions for ones
// that are to stay together, and balances.
const rollWait = 10 * time.Minute

// roll changes a balanced plan accordingly. now is where the slots are.
func (v *View) roll(kind string, now, plan [][]slots.Node) {
	hosts, newest := v.Hosts(kind), v.newest(kind)
	if len(newest) < len(hosts) {
		room := roomAt(newest, hosts)
		rehome(plan, stay(now, plan, hosts, room), newest, room)
	}
}

// roomAt is how many slots each of the newest may get: about twice its share.
func roomAt(newest, hosts []slots.Member) map[slots.Node]int {
	total := 0
	for _, h := range hosts {
		total += max(h.Weight, 1)
	}
	room := map[slots.Node]int{}
	for _, h := range newest {
		room[h.Node] = 1 + 2*slots.Count*max(h.Weight, 1)/total
	}
	return room
}

// stay leaves all slots where they are, but for those that go from an older version to the
// newest. It tells which have no home.
func stay(now, plan [][]slots.Node, hosts []slots.Member, newest map[slots.Node]int) (homeless []bool) {
	is := map[slots.Node]bool{}
	for _, h := range hosts {
		is[h.Node] = true
	}
	homeless = make([]bool, len(now))
	for slot, from := range now {
		if homeless[slot] = len(from) == 0 || !is[from[0]]; homeless[slot] {
			continue
		}
		_, there := newest[from[0]]
		if _, comes := newest[plan[slot][0]]; there || !comes {
			plan[slot] = from
		}
	}
	return homeless
}

// rehome shares the homeless slots out to the newest, as long as these have room.
func rehome(plan [][]slots.Node, homeless []bool, newest []slots.Member, room map[slots.Node]int) {
	var units [][]slots.Node // of the slots that concern the newest
	var index []int
	for slot, at := range plan {
		if _, there := room[at[0]]; there && !homeless[slot] {
			units, index = append(units, at), append(index, slot)
			room[at[0]]--
		} else if homeless[slot] {
			units, index = append(units, nil), append(index, slot)
		}
	}
	for i, to := range (slots.Planner{}).Plan(units, newest) {
		if units[i] == nil && room[to[0]] > 0 {
			plan[index[i]] = to
			room[to[0]]--
		}
	}
}

// mixed tells whether hosts of some kind differ in version.
func (v *View) mixed() bool {
	return slices.ContainsFunc(v.kinds(), func(kind string) bool { return len(v.newest(kind)) < len(v.Hosts(kind)) })
}

// youngest returns the host that became Up last.
func (v *View) youngest(kind string) (youngest Member) {
	for _, m := range v.Members {
		if m.Status == member.Up && m.Hosts(kind) && m.UpNumber >= youngest.UpNumber {
			youngest = m
		}
	}
	return youngest
}

// newest returns those of the hosts that have the version of the youngest.
func (v *View) newest(kind string) (list []slots.Member) {
	youngest := v.youngest(kind)
	for _, m := range v.Members {
		if m.Status == member.Up && m.Hosts(kind) && m.Version == youngest.Version {
			list = append(list, slots.Member{Node: slots.Node(m.Address), Weight: m.Weight})
		}
	}
	return list
}
