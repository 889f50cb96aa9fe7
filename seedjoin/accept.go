package seedjoin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// maxAddressChecks bounds the pending address checks; the oldest is evicted.
const maxAddressChecks = 256

// maxRefusalText is the longest text of a refusal, in bytes.
const maxRefusalText = 64 << 10

// addressCheck is a probe that finds out which process answers at an address that a joiner and a
// known member both claim.
type addressCheck struct {
	joiner member.Node
	old    member.Node // the member
	stamp  Stamp       // of the first probe
}

// mayAdmit reports whether this member can admit a joiner.
func (m *Machine) mayAdmit() bool { return m.joined() && m.standing.Lease && !m.standing.Leaving }

func (m *Machine) onJoin(from member.Node, j Join) {
	if r, ok := m.refusalFor(from, j); ok {
		m.send(from, r)
		return
	}
	old, ok := m.memberAt(from.Address)
	if !ok || old.UID == from.UID {
		if _, notes := compareSettings(j.Settings, m.cfg.Settings); notes != "" && !ok {
			m.emit(SettingsDiffer{Node: from, Text: notes})
		}
		m.emit(Admit{Node: from, Info: j.Info})
		return
	}
	m.startAddressCheck(from, old)
	m.addWaiter(from)
	m.send(from, Refusal{Code: Wait, Text: fmt.Sprintf(
		"%s is still a member at this address; %s waits until it is removed", old, from)})
}

// refusalFor returns the refusal that a Join gets from this member, if any.
func (m *Machine) refusalFor(from member.Node, j Join) (Refusal, bool) {
	if j.Name != m.cfg.Name {
		return m.wrongName(j.Name), true
	}
	if !m.mayAdmit() {
		return Refusal{Code: AskAnother, Text: m.whyNotAdmitting()}, true
	}
	if v := m.clusterVersions(); !j.Versions.meets(v) {
		return Refusal{Code: WrongVersion, Text: versionMismatchText(j.Versions, v)}, true
	}
	if faults := j.Stores.Differ(m.stores); faults != "" {
		return Refusal{Code: WrongSettings, Text: fmt.Sprintf(
			"this node's store holds different data than the cluster: %s; to join, start with a new store, and keep the old one because the cluster does not have its data", faults)}, true
	}
	if faults, _ := compareSettings(j.Settings, m.cfg.Settings); faults != "" {
		text := "settings differ from the cluster's: " + faults
		return Refusal{Code: WrongSettings, Text: strings.ToValidUTF8(text[:min(len(text), maxRefusalText)], "")}, true
	}
	if from.Address == m.cfg.Self.Address {
		return inUse(m.cfg.Self), true
	}
	if old, ok := m.memberAt(from.Address); ok && from.UID < old.UID {
		return staleUID(from, old.UID), true
	}
	return Refusal{}, false
}

func (m *Machine) whyNotAdmitting() string {
	if !m.joined() {
		return "this node is not currently in a cluster"
	}
	return "this node is leaving, or its cluster cannot currently change its membership"
}

// memberAt returns the member that is known at an address.
func (m *Machine) memberAt(address string) (member.Node, bool) {
	return m.standing.Members.Find(address)
}

// hasMember reports whether n is a member, as far as is known here.
func (m *Machine) hasMember(n member.Node) bool {
	held, ok := m.memberAt(n.Address)
	return ok && held == n
}

// startAddressCheck probes the joiner's address.
func (m *Machine) startAddressCheck(joiner, old member.Node) {
	m.probe(joiner.Address)
	if slices.ContainsFunc(m.addressChecks, func(c addressCheck) bool { return c.joiner == joiner && c.old == old }) {
		return // the answer to any of the probes will do
	}
	m.addressChecks = slices.DeleteFunc(m.addressChecks, func(c addressCheck) bool { return c.joiner.Address == joiner.Address })
	if len(m.addressChecks) >= maxAddressChecks {
		m.addressChecks = slices.Delete(m.addressChecks, 0, 1)
	}
	m.addressChecks = append(m.addressChecks, addressCheck{joiner: joiner, old: old, stamp: m.lastStamp})
}

// finishAddressCheck resolves the address check that a answers, and reports whether there was one.
func (m *Machine) finishAddressCheck(from member.Node, a Answer) bool {
	i := slices.IndexFunc(m.addressChecks, func(c addressCheck) bool {
		return c.joiner.Address == a.Asked && a.Stamp >= c.stamp && a.Stamp <= m.elapsed()
	})
	if i < 0 {
		return false
	}
	c := m.addressChecks[i]
	m.addressChecks = slices.Delete(m.addressChecks, i, i+1)
	switch {
	case from == c.joiner:
		m.emit(Replaced{Old: c.old, By: c.joiner})
	case from.UID > c.joiner.UID:
		m.send(c.joiner, staleUID(c.joiner, from.UID))
	default:
		m.send(c.joiner, inUse(from))
	}
	return true
}

// suspectSeed records a failed send to a seed. A member may be known at the address, but a new
// process may have replaced it, and that one must learn of the cluster before it forms another.
func (m *Machine) suspectSeed(c *contact, f SendFailed) {
	if m.joined() && c.seed && f.Refused == "" {
		c.suspectedAt = m.now
	}
}

// onConnectionRefused resolves a pending check of the address: the old member is gone.
func (m *Machine) onConnectionRefused(address string) {
	i := slices.IndexFunc(m.addressChecks, func(c addressCheck) bool { return c.joiner.Address == address })
	if i < 0 {
		return
	}
	c := m.addressChecks[i]
	m.addressChecks = slices.Delete(m.addressChecks, i, i+1)
	m.emit(Replaced{Old: c.old, By: c.joiner})
}

// onDenied sends a refusal to a joiner that the engine rejected.
func (m *Machine) onDenied(d Denied) {
	if d.Exceed != 0 {
		m.send(d.Node, staleUID(d.Node, d.Exceed))
		return
	}
	code := AskAnother
	if d.Full {
		code = Full
	}
	m.send(d.Node, Refusal{Code: code, Text: d.Text})
}

func (m *Machine) wrongName(name string) Refusal {
	return Refusal{Code: WrongName, Text: fmt.Sprintf(
		"wrong cluster name: %s belongs to %q, this node to %q", m.cfg.Self.Address, m.cfg.Name, name)}
}

func inUse(by member.Node) Refusal {
	return Refusal{Code: AddressInUse, Text: fmt.Sprintf(
		"address in use by a live member: %s is running there; stop it or advertise a different address", by)}
}

func staleUID(n member.Node, known uint64) Refusal {
	if known == n.UID {
		return Refusal{Code: StaleUID, Exceed: known, Text: fmt.Sprintf(
			"%s was removed: restart the node; the UID must exceed %x", n, known)}
	}
	return Refusal{Code: StaleUID, Exceed: known, Text: fmt.Sprintf(
		"a later incarnation than %s is known at this address: the UID must exceed %x", n, known)}
}

// waiter is a node to invite as soon as it can be admitted.
type waiter struct {
	node member.Node
	at   time.Time
}

// maxWaiters bounds the waiters. An evicted one asks again anyway.
const maxWaiters = 128

// addWaiter records that n asked when it could not be admitted.
func (m *Machine) addWaiter(n member.Node) {
	m.waiters = slices.DeleteFunc(m.waiters, func(w waiter) bool { return w.node.Address == n.Address })
	if len(m.waiters) >= maxWaiters {
		m.waiters = slices.Delete(m.waiters, 0, 1)
	}
	m.waiters = append(m.waiters, waiter{node: n, at: m.now})
}

// inviteWaiters invites the waiters that can now be admitted, so that they need not wait for their
// next retry. Those whose address a member still holds keep waiting.
func (m *Machine) inviteWaiters() {
	if !m.mayAdmit() {
		return
	}
	m.waiters = slices.DeleteFunc(m.waiters, func(w waiter) bool {
		if m.now.Sub(w.at) > m.cfg.Found {
			return true // gone, or it has asked another
		}
		if _, held := m.memberAt(w.node.Address); held {
			return false
		}
		m.invite(w.node, w.node.Address)
		return true
	})
}
