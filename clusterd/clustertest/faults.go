package clustertest

import (
	"context"
	"net"
	"time"
)

// ClientNetwork returns a listener at address, a host:port, and a dialer for a program that is not
// a member: see package client.
func (k *Kit) ClientNetwork(address string) (net.Listener, func(ctx context.Context, address string) (net.Conn, error)) {
	k.T.Helper()
	ln, err := k.net.Listen(address)
	if err != nil {
		k.T.Fatal(err)
	}
	return ln, k.net.Dialer(address)
}

// Cut silences the link between two nodes, like an unplugged cable. Bytes in transit are held,
// connections stay open, and dials hang.
func (k *Kit) Cut(a, b int) {
	k.CutOneWay(a, b)
	k.CutOneWay(b, a)
}

// CutOneWay silences the link from one node to another. The opposite direction keeps working.
func (k *Kit) CutOneWay(from, to int) {
	k.T.Helper()
	k.cuts[[2]int{from, to}] = true
	k.updateLink(from, to)
}

// Heal restores the link between two nodes in both directions, and delivers the bytes that were
// held.
func (k *Kit) Heal(a, b int) {
	k.T.Helper()
	delete(k.cuts, [2]int{a, b})
	delete(k.cuts, [2]int{b, a})
	k.updateLink(a, b)
	k.updateLink(b, a)
}

// Split creates a network partition by cutting every link between nodes of different groups. A node
// that is in no group keeps all its links.
func (k *Kit) Split(groups ...[]int) {
	k.T.Helper()
	for g, group := range groups {
		for _, other := range groups[g+1:] {
			for _, a := range group {
				for _, b := range other {
					k.Cut(a, b)
				}
			}
		}
	}
}

// HealAll restores all links that were cut.
func (k *Kit) HealAll() {
	k.T.Helper()
	for a := 1; a <= len(k.nodes); a++ {
		for b := a + 1; b <= len(k.nodes); b++ {
			k.Heal(a, b)
		}
	}
}

// updateLink cuts or heals a one-way link, according to the test's cuts and the frozen nodes.
func (k *Kit) updateLink(from, to int) {
	k.T.Helper()
	f, t := k.nodeAt(from), k.nodeAt(to)
	if k.cuts[[2]int{from, to}] || f.frozen || t.frozen {
		k.net.CutOneWay(f.address, t.address)
	} else {
		k.net.HealOneWay(f.address, t.address)
	}
}

// Slow adds a latency of d in each direction between two nodes. A d of 0 removes it.
func (k *Kit) Slow(a, b int, d time.Duration) {
	k.T.Helper()
	k.net.Slow(k.Address(a), k.Address(b), d)
	k.net.Slow(k.Address(b), k.Address(a), d)
}

// Kill crashes node i. Other nodes see broken connections and refused dials, as after kill -9. To
// simulate a power loss, Cut its links first. It is safe to kill a node that has already stopped.
func (k *Kit) Kill(i int) {
	k.T.Helper()
	n := k.nodeAt(i)
	if n.down.Load() || n.node == nil {
		return
	}
	n.down.Store(true)
	k.net.Kill(n.address)
	k.net.Kill(httpAddress(i))
	close(n.killed)
	if n.frozen { // or its actors would handle what waits for them as soon as the gate opens
		over, cancel := context.WithCancel(context.Background())
		cancel()
		_ = n.node.System().Close(over) // only begins it: the node waits for the rest
	}
	n.gate.Open()
	n.frozen = false
	k.updateLinks(i)
	<-n.node.Done()
	_ = n.program.wait() // a killed process has no result
}

// Restart starts a node that was killed, or that has left or was removed, at
// its old address, and waits until it is Up.
func (k *Kit) Restart(i int) {
	k.T.Helper()
	k.Kill(i)
	k.start(i)
	k.awaitUp(i)
}

// Freeze pauses node i, as SIGSTOP does. It handles no message, sends no heartbeat and reads
// nothing from the network, but its clock keeps running.
func (k *Kit) Freeze(i int) {
	k.T.Helper()
	n := k.nodeAt(i)
	if n.down.Load() {
		return
	}
	n.gate.Close()
	n.frozen = true
	k.updateLinks(i)
}

// Thaw resumes a frozen node, as SIGCONT does.
func (k *Kit) Thaw(i int) {
	k.T.Helper()
	n := k.nodeAt(i)
	n.frozen = false
	n.gate.Open()
	k.updateLinks(i)
}

func (k *Kit) updateLinks(i int) {
	k.T.Helper()
	if k.nodeAt(i).frozen {
		k.net.Cut(browser, httpAddress(i))
	} else {
		k.net.Heal(browser, httpAddress(i))
	}
	for j := 1; j <= len(k.nodes); j++ {
		if j != i {
			k.updateLink(i, j)
			k.updateLink(j, i)
		}
	}
}
