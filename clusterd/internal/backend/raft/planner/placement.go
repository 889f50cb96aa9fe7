package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/slots"
)

// Which hosts are to hold a shard: what [slots.Planner] says, amended for hosts that leave, are
// gone, have bad disks or are standbys. A unit is the list of them, the primary first.

// planInput is what a plan is made for.
type planInput struct {
	members []slots.Member // that may get replicas, by id
	absent  []slots.Node   // that may keep what they have where nobody can take it, in order of preference
	urgent  []slots.Node   // hosts that leave or have left, and whose shards cannot wait for new replicas
	handOff bool           // see leave.handOff
	unseen  bool           // a member was gone before this node could see its zone

	complete  [][]slots.Node      // the copies that are whole, by shard
	healthy   []slots.Node        // hosts that are there and whose disks are well
	unhealthy map[slots.Node]bool // those whose disks are full or slow
	missing   []slots.Node        // members that are leaving or gone, and keep their place for Config.Rebuild

	standby map[slots.Node]bool
}

func (c planInput) equal(o planInput) bool {
	return slices.Equal(c.members, o.members) && slices.Equal(c.absent, o.absent) &&
		c.handOff == o.handOff && c.lacksZone() == o.lacksZone()
}

// assign returns who is to hold each shard: what was planned before, as long as the
// hosts are the same, else a plan that goes on from there or from where the shards
// are.
func (p *Planner) assign(copies int, current [][]slots.Node, known []bool, among planInput) [][]slots.Node {
	if p.units != nil {
		if p.input.equal(among) && !among.fillsAbsent(p.units) {
			return p.units
		}
		current = p.units
	}
	var units [][]slots.Node
	if among.lacksZone() {
		units = among.refill(current, copies)
	} else {
		units = slots.Planner{Copies: copies}.PlanSets(current, among.members, p.cfg.Sets...)
	}
	for i := range units {
		units[i] = among.keepAbsent(units[i], among.complete[i], copies)
	}
	if p.units != nil || !slices.Contains(known, false) {
		p.units, p.input = units, among
	}
	return units
}

// lacksZone tells that zones are in use and that of a member is not known. It would count as a zone
// of its own, which may be due a copy of every shard.
func (c planInput) lacksZone() bool {
	return c.unseen && slices.ContainsFunc(c.members, func(m slots.Member) bool { return m.Zone != "" })
}

// refill is a plan that does not rebalance: members keep their copies, and healthy hosts get those
// that are missing.
func (c planInput) refill(current [][]slots.Node, replicas int) [][]slots.Node {
	units, copies := make([][]slots.Node, len(current)), countCopies(current)
	for shard, u := range current {
		u = slices.DeleteFunc(slices.Clone(u), func(n slots.Node) bool { return !c.isMember(n) })
		for len(u) < replicas {
			host := substitute(c.apart(u), u, c.complete[shard], copies)
			if host == "" {
				break
			}
			u = append(u, host)
			copies[host]++
		}
		units[shard] = u[:min(len(u), replicas)]
	}
	return units
}

// keepInPlace takes back the moves of shards that have all their copies on members.
func (c planInput) keepInPlace(units, current [][]slots.Node) {
	for i, u := range current {
		if len(u) == len(units[i]) && !slices.ContainsFunc(u, func(n slots.Node) bool { return !c.isMember(n) }) {
			units[i] = u
		}
	}
}

func (c planInput) isMember(n slots.Node) bool {
	return slices.ContainsFunc(c.members, func(m slots.Member) bool { return m.Node == n })
}

// fillsAbsent tells whether a plan waits for a copy at a host that is gone.
func (c planInput) fillsAbsent(units [][]slots.Node) bool {
	for shard, u := range units {
		if slices.ContainsFunc(u, func(n slots.Node) bool { return slices.Contains(c.absent, n) && !slices.Contains(c.complete[shard], n) }) {
			return true
		}
	}
	return false
}

// avoidUnfitHosts moves planned new replicas away from hosts that are missing, or whose disk is full
// or slow. Such a host keeps the complete replicas that it has.
func (c planInput) avoidUnfitHosts(units [][]slots.Node) [][]slots.Node {
	if len(c.unhealthy)+len(c.missing) == 0 {
		return units
	}
	units, copies := slices.Clone(units), countCopies(units)
	for shard, u := range units {
		u = slices.Clone(u)
		for i, n := range u {
			if !c.unhealthy[n] && !slices.Contains(c.missing, n) || slices.Contains(c.complete[shard], n) {
				continue
			}
			if other := substitute(c.apart(slices.Concat(u[:i], u[i+1:])), u, c.complete[shard], copies); other != "" {
				u[i] = other
				copies[other]++
			}
		}
		units[shard] = u
	}
	return units
}

// ensurePrimaryCandidate gives a shard that only standbys are to hold a host that can be its primary.
func (c planInput) ensurePrimaryCandidate(units [][]slots.Node, replicas int, able map[slots.Node]bool) [][]slots.Node {
	if len(c.standby) == 0 {
		return units
	}
	units, copies := slices.Clone(units), countCopies(units)
	hosts := slices.DeleteFunc(slices.Clone(c.healthy), func(n slots.Node) bool { return !able[n] })
	if len(hosts) == 0 { // a disk that is full or slow is better than no primary
		hosts = slices.DeleteFunc(slices.Sorted(maps.Keys(c.unhealthy)), func(n slots.Node) bool { return c.standby[n] })
	}
	for shard, u := range units {
		if slices.ContainsFunc(u, func(n slots.Node) bool { return !c.standby[n] }) {
			continue
		}
		if host := substitute(hosts, u, c.complete[shard], copies); host != "" {
			units[shard] = append([]slots.Node{host}, c.makeRoom(u, host, replicas)...)
			copies[host]++
		}
	}
	return units
}

// makeRoom takes a holder out of a full unit for a host: one of the same zone, else the last.
func (c planInput) makeRoom(unit []slots.Node, host slots.Node, replicas int) []slots.Node {
	if len(unit) < replicas {
		return unit
	}
	for i, n := range slices.Backward(unit) {
		if c.zoneOf(n) == c.zoneOf(host) {
			return slices.Concat(unit[:i], unit[i+1:])
		}
	}
	return unit[:replicas-1]
}

// apart are the healthy hosts outside a unit whose zones have the fewest of its copies.
func (c planInput) apart(unit []slots.Node) (hosts []slots.Node) {
	inZone, fewest := map[string]int{}, len(unit)
	for _, n := range unit {
		inZone[c.zoneOf(n)]++
	}
	for _, n := range c.healthy {
		switch copies := inZone[c.zoneOf(n)]; {
		case slices.Contains(unit, n):
		case copies < fewest:
			hosts, fewest = append(hosts[:0], n), copies
		case copies == fewest:
			hosts = append(hosts, n)
		}
	}
	return hosts
}

// zoneOf is the zone of a member; "" for other hosts.
func (c planInput) zoneOf(n slots.Node) string {
	if i, ok := slices.BinarySearchFunc(c.members, n, func(m slots.Member, n slots.Node) int { return cmp.Compare(m.Node, n) }); ok {
		return c.members[i].Zone
	}
	return ""
}

func countCopies(units [][]slots.Node) map[slots.Node]int {
	copies := map[slots.Node]int{}
	for _, u := range units {
		for _, n := range u {
			copies[n]++
		}
	}
	return copies
}

// substitute is one of the hosts for one more copy: one that has it already, else the one with the
// fewest copies; "" if there is none.
func substitute(hosts, unit, whole []slots.Node, copies map[slots.Node]int) (best slots.Node) {
	for _, n := range hosts {
		switch {
		case slices.Contains(unit, n):
		case slices.Contains(whole, n):
			return n
		case best == "" || copies[n] < copies[best]:
			best = n
		}
	}
	return best
}

// keepAbsent leaves replicas with absent hosts while a shard has too few others. During a hand-off, the
// absent ones must be fewer than those that stay, which are then a majority. Only complete replicas are
// kept, or the leaving host would wait for one to fill.
func (c planInput) keepAbsent(unit, complete []slots.Node, replicas int) []slots.Node {
	room := replicas - len(unit)
	if c.handOff {
		room = min(room, len(unit)-1)
	}
	for _, n := range c.absent {
		if room > 0 && slices.Contains(complete, n) {
			unit = append(unit, n)
			room--
		}
	}
	return unit
}
