package admin

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func trafficOf(n *clusterd.Node) adminapi.Traffic {
	s := n.TransportStats()
	t := adminapi.Traffic{Sent: s.Sent, Received: s.Received, SentBytes: s.SentBytes, ReceivedBytes: s.ReceivedBytes}
	for _, p := range peersOf(n) {
		t.Queued += p.Queued
		t.AckLatency = max(t.AckLatency, p.AckLatency)
	}
	return t
}

// peersOf returns a node's peers. It omits removed ones, which would accumulate as addresses change.
func peersOf(n *clusterd.Node) []adminapi.Peer {
	all := []adminapi.Peer{}
	for _, s := range n.PeerStats() {
		if s.Removed {
			continue
		}
		p := adminapi.Peer{Address: s.Address, Queued: s.Queued, Dropped: map[string]uint64{
			"full": s.Dropped.Full, "node_removed": s.Dropped.NodeRemoved, "not_portable": s.Dropped.NotPortable, "other": s.Dropped.Other,
		}}
		for _, l := range s.Lanes {
			p.Sent, p.Received, p.Connects = p.Sent+l.Sent, p.Received+l.Received, p.Connects+l.Connects
			p.AckLatency = max(p.AckLatency, l.AckLatency.Seconds())
		}
		all = append(all, p)
	}
	return all
}
