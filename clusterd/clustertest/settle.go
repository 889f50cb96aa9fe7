package clustertest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// pollInterval is how often a condition is checked, in virtual time.
const pollInterval = 20 * time.Millisecond

// Eventually waits until ok returns true. After three minutes of virtual time it fails the test
// with "not in time: " followed by what.
func (k *Kit) Eventually(what string, ok func() bool) {
	k.T.Helper()
	if !poll(ok) {
		k.T.Fatalf("not in time: %s\n%s", what, k.describe())
	}
}

// poll reports whether ok returns true within waitTimeout.
func poll(ok func() bool) bool {
	for deadline := time.Now().Add(waitTimeout); !ok(); time.Sleep(pollInterval) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// Settle waits until the running nodes agree on the membership. Each of them must see exactly these
// nodes as Up and reachable, report the same leader, have converged, and hold its lease. In
// [RunApp], each must also be healthy.
func (k *Kit) Settle() {
	k.T.Helper()
	var running []int
	for i, n := range k.nodes {
		if !n.stopped() {
			running = append(running, i+1)
		}
	}
	k.SettleAmong(running...)
	if k.app != nil {
		for _, i := range running {
			k.awaitHealthy(i)
		}
	}
}

// SettleAmong is like Settle for one side of a network partition. It waits until the given nodes
// agree that they are the only members, but not until they are healthy.
func (k *Kit) SettleAmong(nodes ...int) {
	k.T.Helper()
	var want []string
	for _, i := range nodes {
		want = append(want, k.Address(i))
	}
	slices.SortFunc(want, member.CompareAddress)
	k.Eventually(fmt.Sprintf("nodes %v agree on %v", nodes, want), func() bool {
		leader := ""
		for _, i := range nodes {
			v := k.Node(i).View()
			if !k.Node(i).MayAct() || !v.Converged || v.Leader == "" || leader != "" && v.Leader != leader ||
				len(v.Members) != len(want) || !slices.Equal(k.Up(i), want) {
				return false
			}
			leader = v.Leader
		}
		return true
	})
	time.Sleep(time.Nanosecond) // services on goroutines of their own get that view, too
}

// Up returns the sorted addresses of the members that node i sees as Up and reachable.
func (k *Kit) Up(i int) []string {
	k.T.Helper()
	var up []string
	for _, m := range k.Node(i).View().Members {
		if m.Status == member.Up && m.Reachable {
			up = append(up, m.Address)
		}
	}
	return up
}

// describe returns each node's view, for a failure message.
func (k *Kit) describe() string {
	var b strings.Builder
	for i, n := range k.nodes {
		if n.down.Load() {
			fmt.Fprintf(&b, "node %d: not running\n", i+1)
			continue
		}
		v := n.node.View()
		fmt.Fprintf(&b, "node %d sees leader %q, converged %t:", i+1, v.Leader, v.Converged)
		for _, m := range v.Members {
			fmt.Fprintf(&b, " %s=%v", m.Address, m.Status)
			if !m.Reachable {
				b.WriteString("(unreachable)")
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}
