package seedjoin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Stores identifies the data of a cluster or a process. It has a pair for each service that keeps
// data, such as "durable=0a6e8c2f41d7b935". Pairs are sorted and separated by a space. "" means
// none, or unknown.
//
// Unlike the ClusterID, it survives a restart of all nodes. Clusters or processes that differ for
// one service never merge automatically: one would serve or overwrite the other's data.
type Stores string

// SetStores passes the known stores of this process and its cluster. Pass it to [Machine.Step]
// whenever they change.
type SetStores struct{ Stores Stores }

func (SetStores) input() {}

// Has reports whether s has a pair for a service.
func (s Stores) Has(service string) bool { return strings.Contains(" "+string(s), " "+service+"=") }

// With returns s plus the pairs of o for the services that s lacks.
func (s Stores) With(o Stores) Stores {
	pairs := strings.Fields(string(s))
	for p := range strings.FieldsSeq(string(o)) {
		name, _, _ := strings.Cut(p, "=")
		if !slices.ContainsFunc(pairs, func(q string) bool { return strings.HasPrefix(q, name+"=") }) {
			pairs = append(pairs, p)
		}
	}
	slices.Sort(pairs)
	return Stores(strings.Join(pairs, " "))
}

// Differ describes the services whose identity differs between s and there, or returns "" if there
// are none. Services that only one side has are ignored.
func (s Stores) Differ(there Stores) string {
	if s == there {
		return ""
	}
	var diffs []string
	for p := range strings.FieldsSeq(string(s)) {
		name, id, _ := strings.Cut(p, "=")
		for q := range strings.FieldsSeq(string(there)) {
			if other, ok := strings.CutPrefix(q, name+"="); ok && other != id {
				diffs = append(diffs, fmt.Sprintf("the data of %s is %s here and %s there", name, id, other))
			}
		}
	}
	return strings.Join(diffs, "; ")
}

// excludeIfOtherData excludes a contact whose data differs from the store here, and reports whether
// it did. id is zero if the contact is in no cluster yet. An excluded contact is not asked for
// admission, does not vote and does not count among the seeds.
func (m *Machine) excludeIfOtherData(c *contact, id member.Identity, stores Stores) bool {
	why := m.stores.Differ(stores)
	if why == "" {
		return false
	}
	m.excludeContact(c, id, fmt.Sprintf(
		"whose data differs from this node's store: %s; this node keeps looking for its own cluster", why),
		"; or, to join that cluster, start this node with a new store, and keep the old one because that cluster does not have its data")
	return true
}

// excludeMinorityData makes a process without data follow the data of its seeds, even while their
// cluster is down or not yet formed. It excludes a member if more seeds have other data than have
// that member's. Otherwise any node that lists one of these seeds could draw this process into
// another cluster, where no node would know it after a full restart.
func (m *Machine) excludeMinorityData() {
	if !m.seeking() || m.stores != "" {
		return
	}
	for _, c := range m.contacts {
		if !c.isMember() {
			continue
		}
		for _, o := range m.contacts {
			if why := o.stores.Differ(c.stores); why != "" && m.countSeedsLike(o) > m.countSeedsLike(c) {
				m.excludeContact(c, c.identity, fmt.Sprintf(
					"whose data differs from that of most of this node's seeds (at %s, %s); this node joins the majority", o.address, why),
					"; or, if those seeds are permanently gone, restart this node")
				break
			}
		}
	}
}

// countSeedsLike counts the seeds that are of a contact's cluster, or have the same data.
func (m *Machine) countSeedsLike(c *contact) (n int) {
	for _, s := range m.contacts[:m.numSeeds] {
		if s.sameClusterOrData(c) {
			n++
		}
	}
	return n
}

// sameClusterOrData reports whether two contacts are of one cluster, or have the same data.
func (c *contact) sameClusterOrData(d *contact) bool {
	return c.firsthand && d.firsthand && c.identity == d.identity ||
		c.stores != "" && d.stores != "" && c.stores.Differ(d.stores) == ""
}

// excludeContact marks a contact as part of a foreign cluster and tells the operator.
func (m *Machine) excludeContact(c *contact, id member.Identity, why, otherwise string) {
	c.reply, c.foreign, c.foreignAt = replyOtherData, id, m.now
	remedy := "remove it from this node's seeds"
	if !c.seed {
		remedy = "remove this node from its seeds"
	}
	m.emit(DataConflict{By: c.address, Barred: m.onlyForeignContacts(), Why: fmt.Sprintf(
		"%s belongs to another cluster of the same name, %s. %s. Otherwise correct the list: %s%s", c.address, why, secondStoreAdvice, remedy, otherwise)})
}

// secondStoreAdvice precedes the advice about seed lists, which may be equal on both sides.
const secondStoreAdvice = "If both are one service, nodes that started with empty disks may have created a second store: " +
	"see docs/operations/troubleshooting.md#two-stores-exist"

// reportSeekerWithOtherData makes a member report a process that is in no cluster, and cannot join this one
// because of its data. That process may have the original data, and nothing else here would mention it.
func (m *Machine) reportSeekerWithOtherData(from member.Node, a Answer) {
	why := m.stores.Differ(a.Stores)
	if why == "" || a.State == Member || !m.joined() {
		return
	}
	m.emit(DataConflict{By: from.Address, Why: fmt.Sprintf(
		"%s is looking for a cluster of the same name, and cannot join this one because its data differs (%s). %s. Otherwise stop it, or correct the seed list that leads it here",
		from.Address, why, secondStoreAdvice)})
}

// onlyForeignContacts reports whether this process may form no cluster and all its contacts have
// other data.
func (m *Machine) onlyForeignContacts() bool {
	return !m.mayForm() && !slices.ContainsFunc(m.contacts, func(c *contact) bool { return !c.self && c.reply != replyOtherData })
}

// isForeignCluster reports whether the cluster was recently found to have other data.
func (m *Machine) isForeignCluster(id member.Identity) bool {
	return slices.ContainsFunc(m.contacts, func(c *contact) bool { return c.foreign == id && m.now.Sub(c.foreignAt) < m.cfg.GiveUp })
}

// dataConflict returns two contacts whose clusters keep different data and have equally many seeds
// (see excludeMinorityData), or nil. This process joins neither.
func (m *Machine) dataConflict() (a, b *contact) {
	for i, a := range m.contacts {
		if !a.isMember() || a.stores == "" {
			continue
		}
		for _, b := range m.contacts[i+1:] {
			if !b.isMember() || a.identity == b.identity {
				continue
			}
			if why := a.stores.Differ(b.stores); why != "" {
				return a, b
			}
		}
	}
	return nil, nil
}

// isMember reports whether the contact itself said that it is a member of a cluster.
func (c *contact) isMember() bool { return !c.self && c.reply == replyCluster && c.firsthand }

// reportDataConflict tells the operator and both clusters that this process cannot choose between
// them. A Join that was sent before the second cluster was known may still succeed.
func (m *Machine) reportDataConflict() {
	a, b := m.dataConflict()
	if a == nil || m.now.Before(m.conflictReportAt()) {
		return
	}
	m.nextConflictReport = m.now.Add(reportInterval)
	why := a.stores.Differ(b.stores)
	m.emit(DataConflict{By: a.address, Barred: true, Why: fmt.Sprintf(
		"%s and %s belong to two clusters of the same name with different data. This node's seeds are evenly split between them, so it joins neither. Configure the seeds of one cluster only (at %s, %s)",
		a.address, b.address, a.address, why)})
	m.send(a.node, Look{Own: a.identity, Other: b.identity, At: b.node})
	m.send(b.node, Look{Own: b.identity, Other: a.identity, At: a.node})
}

// conflictReportAt is when reportDataConflict may report again.
func (m *Machine) conflictReportAt() time.Time {
	if m.join.tries > 0 && m.join.next.After(m.nextConflictReport) {
		return m.join.next
	}
	return m.nextConflictReport
}

// awaitsOtherSeeds reports whether this process, which has no data, delays joining a cluster that
// has some. Seeds that have not answered yet may belong to another cluster.
func (m *Machine) awaitsOtherSeeds(c *contact) bool {
	if c.stores == "" || m.stores != "" || !m.now.Before(m.startedAt.Add(m.cfg.Found/6)) {
		return false
	}
	open := slices.ContainsFunc(m.contacts[:m.numSeeds], func(s *contact) bool { return !s.self && s.reply == noReply })
	return open && 2*m.countSeedsLike(c) <= m.numSeeds
}
