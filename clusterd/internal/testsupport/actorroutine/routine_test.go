package actorroutine

import (
	"cmp"
	"flag"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
)

var (
	seeds    = flag.Uint64("seeds", 0, "how many seeds to play; 0 selects the default")
	first    = flag.Uint64("first", 1, "the first seed")
	nodeLogs = flag.Bool("logs", false, "print the logs of the nodes and clients")
)

// These are the mean intervals between the turns of a player. Long operations have less load, to save CPU time.
const (
	brisk  = 60 * time.Millisecond
	steady = 150 * time.Millisecond
	calm   = 500 * time.Millisecond
)

// operation begins and ends with a healthy cluster. Its subject is a random node, which has a slow link
// and is the gateway of a client.
type operation struct {
	name   string
	pace   time.Duration
	run    func(r *routine, subject int)
	leaves bool // healthy nodes leave
}

// operations are what happens to a cluster in every seed.
var operations = []operation{
	{name: "join", pace: brisk, run: func(r *routine, _ int) { r.add() }},
	{name: "leave", pace: steady, run: (*routine).slowLeave, leaves: true},
	{name: "brief member", pace: brisk, run: (*routine).briefMember, leaves: true},
	{name: "rolling restart", pace: brisk, run: (*routine).rollingRestart, leaves: true},
	{name: "crash", pace: steady, run: (*routine).crash},
	{name: "rejoin", pace: calm, run: (*routine).rejoin},
	{name: "stall", pace: brisk, run: (*routine).stall},
	{name: "uneven load", pace: calm, run: (*routine).unevenLoad},
	{name: "burst on a topic", pace: calm, run: (*routine).burst},
	{name: "flood of tells", pace: calm, run: (*routine).flood},
	{name: "growing mailbox", pace: calm, run: (*routine).growMailbox},
}

// TestRoutine plays the game through each operation, in a seeded order and with the default settings.
// Some links are always slow, and so is the codec in half of the operations. Even seeds play the
// plain game; see game.plain. These rules must hold:
//
//   - Messages from one sender to one receiver arrive once and in order, while either of them moves and
//     while a client switches gateways. Moves may be less than a second apart.
//   - A reply to an actor, and Terminated, stay behind those messages.
//   - A Mover keeps its state, stash, timers, watches and subscriptions in a move and in a restart.
//   - A kind that neither moves its state nor accepts a restart moves only in a leave, which logs the number.
//   - A save from Stopped succeeds, even in a shutdown of the cluster, and the next instance loads it.
//   - An entity has one instance, which starts after the background work of the previous one has returned.
//   - A ref in a message or in a moving state arrives ready to use.
//   - An ask gets its reply. It fails with ErrAnswerLost instead if a restart drops its callback, or if that
//     takes longer than a move waits.
//   - A burst or flood does not delay typed calls, Listen or replies, and a growing mailbox is reported.
//   - A node leaves gracefully although several of its waits are long, and its actors finish their queues. If it
//     runs out of time, it returns an error. A healthy cluster logs no other warnings.
//   - A crash affects only the node's own entities and clients. It duplicates nothing, reorders only their
//     messages, and leaves no other caller waiting, unless a leaving node has forwarded its ask.
//
// Type exemptions has the cases in which Pando promises less.
func TestRoutine(t *testing.T) {
	for i := range cmp.Or(*seeds, longtest.Pick[uint64](2, 12)) {
		t.Run(fmt.Sprint("seed=", *first+i), func(t *testing.T) {
			if i > 0 && *seeds == 0 {
				longtest.OrRace(t)
			}
			r := newRoutine(*first + i)
			clustertest.Run(t, 0, r.configure, func(k *clustertest.Kit) {
				defer r.close()
				r.form(k)
				for _, i := range r.rnd.Perm(len(operations)) {
					r.play(operations[i])
				}
				r.play(operation{name: "no change", pace: calm, run: func(*routine, int) {}}) // finds lasting damage from the last one
				r.stopCluster()
			})
		})
	}
}

// play runs an operation under load, waits for the messages in transit, and reports what the audit found.
func (r *routine) play(op operation) {
	subject := r.shuffled()[0]
	r.audit.slowCodec.Store(r.rnd.IntN(2) == 0)
	r.logf("%s: node %d of %v, slow codec: %t", op.name, subject, r.running(), r.audit.slowCodec.Load())
	r.nodesLeave.Store(op.leaves)
	r.slowLinks(subject)
	r.replaceClient(subject)

	r.startLoad(op.pace)
	time.Sleep(r.between(transitTime/2, transitTime))
	op.run(r, subject)
	r.awaitMoves()
	time.Sleep(r.between(transitTime/2, transitTime)) // the new instances get messages too
	r.stopLoad()
	r.reportFaults(op.name, r.audit.conclude())
}

// stopCluster ends the game in one of three ways. The matches must be able to save unless the nodes stop in turn.
func (r *routine) stopCluster() {
	r.close()
	r.audit.expectClusterStop()
	how := []string{"shutdown", "stop of all nodes together", "stop of all nodes in turn"}[r.rnd.IntN(3)]
	r.logf("%s", how)
	nodes := r.shuffled()
	switch how {
	case "shutdown":
		r.check(r.Node(nodes[0]).Shutdown(r.T.Context()))
	case "stop of all nodes together":
		var leaves sync.WaitGroup
		for _, i := range nodes {
			leaves.Go(r.prepareLeave(i))
		}
		leaves.Wait()
	default:
		r.audit.expectNoMajority()
		for _, i := range nodes {
			r.stop(i)
		}
	}
	for _, i := range nodes {
		<-r.Node(i).Done()
		r.check(r.Node(i).Err())
	}
	r.audit.checkAllStopped()
	r.reportFaults(how, r.audit.conclude())
}

// briefMember adds a node that leaves within a second, so that the same entities move twice.
func (r *routine) briefMember(subject int) {
	r.add()
	r.Slow(subject, r.Len(), r.between(maxLatency/5, maxLatency))
	time.Sleep(r.between(0, transitTime/2))
	r.stop(r.Len())
}

// rollingRestart replaces all nodes in every third seed. The others end it after two, to save CPU time.
func (r *routine) rollingRestart(subject int) {
	nodes := append(r.others(subject), subject)
	if r.seed%3 != 0 {
		nodes = nodes[len(nodes)-2:]
	}
	r.rnd.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	for _, i := range nodes {
		r.stop(i)
		r.restart(i)
	}
}

// rejoin pauses a node until the others have removed it.
func (r *routine) rejoin(subject int) {
	r.pause(subject, func() {
		r.SettleAmong(r.others(subject)...)
		time.Sleep(r.between(transitTime, 2*transitTime))
	})
}

// stall pauses a node for long enough that its clients give up on it.
func (r *routine) stall(subject int) {
	r.pause(subject, func() { time.Sleep(r.between(2*time.Second, 2500*time.Millisecond)) })
}

// unevenLoad keeps a few matches on one node busy, for several reports of the load. That must move nothing.
func (r *routine) unevenLoad(subject int) {
	p := r.members[subject]
	var busy []string
	for i := 0; len(busy) < 4; i++ {
		if id := entityID(matchKind, i); sharding.Home(p.node, r.matches.Name, id) == r.Address(subject) {
			busy = append(busy, id)
		}
	}
	for began := time.Now(); time.Since(began) < 40*time.Second; time.Sleep(20 * time.Millisecond) {
		for _, id := range busy {
			r.matches.Ref(p.sys, id).Tell(r.audit.tell("bot", entityName(r.matches.Name, id)))
		}
	}
}
