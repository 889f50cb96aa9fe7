package postgres

import (
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/seedjoin/member"
)

// hostsOf returns the hosts of a view, given those of the previous one. In a cluster shutdown, the hosts
// keep their shards until the last one has finished its work, which may call entities on the others. Once
// all hosts are leaving, they keep them for as long as callers are stopping.
func hostsOf(v clusterd.ViewActive, previous []ownership.Host, callersStopping bool) (hosts []ownership.Host) {
	finishing := callersStopping
	if slices.ContainsFunc(v.Members, func(m clusterd.Member) bool { return isHost(m) && m.Status == member.Up }) {
		finishing = v.Shutdown
	}
	for _, m := range v.Members {
		if isHost(m) {
			waits := finishing && m.Status == member.Leaving && slices.Contains(previous, ownership.Host{Node: m.Node})
			hosts = append(hosts, ownership.Host{Node: m.Node, Leaving: m.Status != member.Up && !waits})
		}
	}
	return hosts
}

func isHost(m clusterd.Member) bool { return slices.Contains(m.Info.Meta, entities.PostgresMeta) }
