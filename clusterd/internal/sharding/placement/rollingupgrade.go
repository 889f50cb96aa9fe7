package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotplan"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// A rolling upgrade replaces the nodes one at a time with nodes of another version. Rebalancing after each
// step would move most slots several times, often to the next node to stop. So these rules apply while
// hosts differ in version:
//
//   - A slot on a node with the newest version stays there.
//   - A slot that loses its home moves to a node with the newest version.
//   - Such a node takes its share from nodes with other versions, whose remaining slots do not move.
//
// The newest version is that of the host that became Up last, so a rollback follows the same rules.

// upgradeTimeout is how long a view with mixed versions may last. Then its coordinator takes the
// mix as permanent and rebalances.
const upgradeTimeout = 10 * time.Minute

// adjustForUpgrade applies these rules to a balanced plan. now is where the slots are.
func (v *View) adjustForUpgrade(kind string, now, plan [][]slots.Node) {
	hosts, newest := v.Hosts(kind), v.upgradedHosts(kind)
	if len(newest) < len(hosts) {
		room := upgradeCapacity(newest, hosts)
		assignOrphans(plan, pinSlots(now, plan, hosts, room), newest, room)
	}
}

// upgradeCapacity returns how many slots each upgraded host may get: about twice its share.
func upgradeCapacity(newest, hosts []slots.Member) map[slots.Node]int {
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

// pinSlots cancels all planned moves except those from an older version to the newest. It reports which
// slots have no home.
func pinSlots(now, plan [][]slots.Node, hosts []slots.Member, newest map[slots.Node]int) (orphaned []bool) {
	isHost := map[slots.Node]bool{}
	for _, h := range hosts {
		isHost[h.Node] = true
	}
	orphaned = make([]bool, len(now))
	for slot, from := range now {
		orphaned[slot] = len(from) == 0 || !isHost[from[0]]
		if orphaned[slot] {
			continue
		}
		_, there := newest[from[0]]
		if _, comes := newest[plan[slot][0]]; there || !comes {
			plan[slot] = from
		}
	}
	return orphaned
}

// assignOrphans distributes the slots without a home over the upgraded hosts, up to their capacity.
func assignOrphans(plan [][]slots.Node, orphaned []bool, newest []slots.Member, room map[slots.Node]int) {
	var units [][]slots.Node // the slots that are orphaned, or planned on upgraded hosts
	var index []int
	for slot, at := range plan {
		if _, there := room[at[0]]; there && !orphaned[slot] {
			units, index = append(units, at), append(index, slot)
			room[at[0]]--
		} else if orphaned[slot] {
			units, index = append(units, nil), append(index, slot)
		}
	}
	for i, to := range (slotplan.Planner{}).Plan(units, newest) {
		if units[i] == nil && room[to[0]] > 0 {
			plan[index[i]] = to
			room[to[0]]--
		}
	}
}

// hasMixedVersions reports whether hosts of some kind differ in version.
func (v *View) hasMixedVersions() bool {
	return slices.ContainsFunc(v.kinds(), func(kind string) bool { return len(v.upgradedHosts(kind)) < len(v.Hosts(kind)) })
}

// youngestHost returns the host that became Up last.
func (v *View) youngestHost(kind string) (youngest Member) {
	for _, m := range v.Members {
		if m.Status == member.Up && m.Hosts(kind) && m.UpNumber >= youngest.UpNumber {
			youngest = m
		}
	}
	return youngest
}

// upgradedHosts returns those of the hosts that have the version of the youngest.
func (v *View) upgradedHosts(kind string) (list []slots.Member) {
	youngest := v.youngestHost(kind)
	for _, m := range v.Members {
		if m.Status == member.Up && m.Hosts(kind) && m.Version == youngest.Version {
			list = append(list, slots.Member{Node: slots.Node(m.Address), Weight: m.Weight})
		}
	}
	return list
}
