package main

import (
	"errors"
	"strings"
)

// isRemote tells whether a name is that of a remote line, or of all of them.
func isRemote(only string) bool { return strings.HasPrefix(strings.TrimSpace(only), "remote") }

// parseRemote reads -only and -peers for remote lines.
func (o *options) parseRemote(only, among string) error {
	if only == "remote" {
		only = names(remoteLines(), remoteLine.id)
	}
	if among == names(peers(), peer.id) { // the flag's default
		among = names(remotePeers(), remotePeer.id)
	}
	var err1 error
	o.remote, err1 = pick("-only", only, remoteLines(), remoteLine.id)
	peers, err2 := pick("-peers", ours+","+among, remotePeers(), remotePeer.id)
	for _, l := range o.remote {
		o.workloads = append(o.workloads, workload{name: l.name, unit: l.unit(), higher: l.asks != 1})
	}
	for _, p := range peers {
		o.peers = append(o.peers, p.peer)
	}
	o.into.begin, o.into.end = remotePageBegin, remotePageEnd
	return errors.Join(err1, err2)
}
