package actorroutine

import (
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// crash kills a node and starts it again. The seed decides whether it or another node is leaving at that
// moment, whether its links go silent as in a power loss, and whether it returns before it is removed.
func (r *routine) crash(subject int) {
	p, leaver := r.members[subject], 0 // 0 if no node is leaving
	switch n := r.rnd.IntN(4); {
	case n == 0:
		leaver = subject
	case n == 1 && len(r.members) > 3: // a majority stays
		r.Eventually("the shards have all their replicas", r.fullyReplicated)
		leaver = r.others(subject)[0]
		r.members[leaver].stop()
	}
	silent, quick := r.oneIn(2), r.oneIn(3)
	r.logf("crash of node %d, leaver: %d, silent: %t, quick restart: %t", subject, leaver, silent, quick)
	r.audit.removeSpectator(p.name)
	r.audit.expectCrash(p.sys, append(r.dependents(subject, leaver), p.name))
	delete(r.members, subject)
	survivors, own := r.running(), r.entitiesOn(subject)

	var leave sync.WaitGroup
	if leaver == subject {
		leave.Go(func() { _ = p.node.Close() }) // the crash interrupts it
	} else if leaver != 0 {
		leave.Go(r.prepareLeave(leaver))
	}
	time.Sleep(r.between(0, 5*maxLatency))
	if silent {
		r.Split([]int{subject}, survivors)
	}
	p.cancel()
	r.Kill(subject)
	r.logf("node %d has crashed", subject)
	r.audit.expectInherited(slices.DeleteFunc(r.entitiesOn(subject), func(name string) bool { return slices.Contains(own, name) }))
	p.stop()
	leave.Wait()

	if quick {
		time.Sleep(r.between(0, transitTime))
	} else {
		r.Settle()
	}
	r.HealAll()
	r.restart(subject)
	if leaver != 0 && leaver != subject {
		r.restart(leaver)
	}
}

// fullyReplicated reports whether every shard has all its replicas on running nodes. A node that has left
// keeps its replicas for durable.Config.Rebuild. A crash in that period can leave a shard without a majority,
// and the leave of its last host may then time out: see "Stalled work" in docs/start/guarantees.md.
func (r *routine) fullyReplicated() bool {
	const replicas = 3 // the default
	nodes := r.running()
	for _, row := range must(durable.Table(r.Node(nodes[0]))) {
		hosts := slices.DeleteFunc(slices.Clone(nodes), func(i int) bool {
			return r.Address(i) != row.Primary && !slices.Contains(row.Replicas, r.Address(i))
		})
		if row.Voters != replicas || len(hosts) != replicas {
			return false
		}
	}
	return true
}

// dependents returns the entities and clients that may be using a node when it crashes. They include those
// of a leaving node, which may have just moved there.
func (r *routine) dependents(node, leaver int) (names []string) {
	for _, i := range r.running() {
		if i != node && i != leaver {
			continue
		}
		names = append(names, r.entitiesOn(i)...)
		for _, c := range r.clients {
			if _, ok := r.dialed.Load(link{c.name, r.Address(i)}); ok {
				names = append(names, c.name)
			}
		}
	}
	return names
}
