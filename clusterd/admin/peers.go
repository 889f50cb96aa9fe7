package admin

import (
	"github.com/pando-go/pando/clusterd"
)

// Traffic counts the messages and bytes that a node has exchanged with other nodes since it
// started.
type Traffic struct {
	Sent          uint64  `json:"sent"` // actor messages
	Received      uint64  `json:"received"`
	SentBytes     uint64  `json:"sent_bytes"`
	ReceivedBytes uint64  `json:"received_bytes"`
	Queued        int     `json:"queued_bytes"`        // unsent or unacknowledged
	AckLatency    float64 `json:"ack_latency_seconds"` // recent latency of the slowest peer
}

func trafficOf(n *clusterd.Node) Traffic {
	s := n.TransportStats()
	t := Traffic{Sent: s.Sent, Received: s.Received, SentBytes: s.SentBytes, ReceivedBytes: s.ReceivedBytes}
	for _, p := range peersOf(n) {
		t.Queued += p.Queued
		t.AckLatency = max(t.AckLatency, p.AckLatency)
	}
	return t
}

// Peer is an element of the response to GET /peers: the traffic with one peer since first contact.
type Peer struct {
	Address    string            `json:"address"`
	Sent       uint64            `json:"sent"`
	Received   uint64            `json:"received"`
	Connects   uint64            `json:"connects"` // reconnects included
	Queued     int               `json:"queued_bytes"`
	AckLatency float64           `json:"ack_latency_seconds"` // recent latency of the slowest lane
	Dropped    map[string]uint64 `json:"dropped"`             // messages that became dead letters here, by reason
}

// peersOf returns a node's peers. It omits removed ones, which would accumulate as addresses change.
func peersOf(n *clusterd.Node) []Peer {
	all := []Peer{}
	for _, s := range n.PeerStats() {
		if s.Removed {
			continue
		}
		p := Peer{Address: s.Address, Queued: s.Queued, Dropped: map[string]uint64{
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
