package clusterd

import (
	"context"
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/seedjoin"
)

// A node tells all others the newest version of the protocol that it speaks. What
// takes effect for a moment, such as another rule for quorums, follows
// ViewActive.Protocol, which all members of the view speak. What stays, such as a new
// kind of stored record, follows ViewActive.Finalized and [Node.Finalized], which an
// operator raises.

// FinalizeUpgrade ends an upgrade of the whole cluster, once every member runs the
// new release: from then on nodes store data in ways that the release before cannot
// read, and a node of that release is refused. Until then any node may go back to it.
// It holds for joining nodes too, and, where data is stored, over a restart of all nodes.
//
// Call it on any one member. It returns nil once the cluster has agreed; calling it
// again does no harm. Errors: one that names the members that still run the release
// before, whereupon nothing has changed; ErrNotMember, ErrStopped, ctx's, after which
// it may still take effect. While this node hears no quorum it waits and requests nothing,
// so a call that ends before the quorum is back has no effect later.
func (n *Node) FinalizeUpgrade(ctx context.Context) error {
	const verb = "finalize upgrade"
	for range n.Events(ctx) {
		if n.Finalized() >= n.maxProtocol() {
			return nil
		}
		if !n.MayAct() && slices.ContainsFunc(n.hub.snapshot().Members, func(m Member) bool { return !m.Reachable }) {
			continue // the engine would keep the request for as long as this node lives
		}
		if err := n.command(ctx, verb, engine.Finalize{}); err != nil {
			return err
		}
	}
	if ctx.Err() == nil {
		return ErrStopped
	}
	return fmt.Errorf("clusterd: %s: not agreed yet: %w", verb, context.Cause(ctx))
}

// Finalized returns the version of the protocol that [Node.FinalizeUpgrade] has
// finalized, as far as this node knows: 1 is that of the first release. It never falls
// while the node runs. For services, which may store what this version brings, and
// nothing newer.
func (n *Node) Finalized() uint32 { return max(1, n.finalized.Load()) }

// RequireProtocol tells that what this node has stored needs a finalized version of
// the protocol: the cluster that it joins finalizes it too. It fails where this release does
// not speak it. For services, during Install.
func (n *Node) RequireProtocol(version uint32) error {
	if n.started {
		return errStarted
	}
	if version > n.maxProtocol() {
		return fmt.Errorf("clusterd: what is stored needs protocol version %d, and this release speaks versions up to %d: start a newer one", version, n.maxProtocol())
	}
	n.finalized.Store(max(n.finalized.Load(), version))
	return nil
}

// maxProtocol is the newest version of the protocol that this node speaks.
func (n *Node) maxProtocol() uint32 {
	if played := n.cfg.Harness.Protocol; played != 0 {
		return played
	}
	return member.Protocol
}

func (n *Node) versions() seedjoin.Versions {
	return seedjoin.Versions{Min: n.Finalized(), Max: n.maxProtocol()}
}

// updateProtocol adopts the protocol versions of a view. Called by the loop.
func (n *Node) updateProtocol(v engine.ViewActive) {
	if v.Finalized > n.Finalized() {
		n.finalized.Store(v.Finalized)
		n.log.Info("upgrade finalized", "protocol", v.Finalized)
	}
	if n.commonProtocol != 0 && n.commonProtocol < v.Protocol && v.Leader == n.address && !n.cfg.FinalizeUpgrades {
		n.log.Info("every member runs the new release: Node.FinalizeUpgrade can end the upgrade", "protocol", v.Protocol)
	}
	n.commonProtocol = v.Protocol
}
