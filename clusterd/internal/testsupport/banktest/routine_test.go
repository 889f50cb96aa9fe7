package banktest

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

const minNodes, maxNodes = 3, 5

// operations are what operators do to a healthy cluster. Each ends with minNodes to maxNodes running nodes.
var operations = []struct {
	name string
	run  func(*routine)
}{
	{"rolling restart", (*routine).rollingRestart},
	{"long reboot", (*routine).longReboot},
	{"scale", (*routine).scale},
	{"shrink and return", (*routine).shrinkAndReturn},
	{"stop all in turn", (*routine).stopAllInTurn},
}

// finalChecks run after the last operation, when the load has stopped.
var finalChecks = []func(*routine){
	(*routine).awaitReplicas,
	(*routine).checkBallast,
	func(r *routine) { r.books.Audit(r.caller(0)) },
}

// TestRoutine runs the bank through each operation, in a seeded order and with the default timeouts. A node
// stops sooner than its replicas can be copied. Besides the final checks, these rules must hold:
//
//   - No call fails, unless its own node or the whole cluster is stopping.
//   - After safe-to-stop has agreed and the node has returned, any one crash leaves every shard available.
//     Shards that had to shrink first get time to refill.
//   - A node that stops deletes a replica only if three other nodes have a complete one.
//   - A node that returns catches up from the log, unless it was away for long enough to be replaced.
//   - LeaveTimeout bounds a stop.
func TestRoutine(t *testing.T) {
	forSeeds(t, longtest.Pick[uint64](3, 12), func(t *testing.T, seed uint64) {
		r := &routine{rnd: rand.New(rand.NewPCG(seed, 0)), initialNodes: minNodes + int(seed%(maxNodes-minNodes+1))}
		clustertest.Run(t, 0, r.configure, r.play)
	})
}

func (r *routine) play(k *clustertest.Kit) {
	r.form(k)
	defer r.books.StartReaders(minNodes, r.caller)()
	stopLoad := r.startLoad()
	defer stopLoad()
	for _, i := range r.rnd.Perm(len(operations)) {
		r.logf("%s, with nodes %v", operations[i].name, r.running)
		operations[i].run(r)
	}
	stopLoad()
	for _, check := range finalChecks {
		check(r)
	}
	r.logf("transfers by outcome: %v", r.books.Outcomes())
}

func (r *routine) rollingRestart() {
	for _, i := range r.shuffled() {
		r.reboot(i, r.between(0, 3*time.Second))
	}
}

func (r *routine) longReboot() {
	r.reboot(r.shuffled()[0], r.between(rebuildAfter+5*time.Second, time.Minute))
}

func (r *routine) reboot(i int, downtime time.Duration) {
	r.awaitSafeToStop(i)
	keepsReplicas := r.replicated() && (len(r.running) == replicas || downtime < rebuildAfter)
	r.disks.of(i).forbidCopies(keepsReplicas)
	r.stop(i)
	time.Sleep(downtime)
	r.start(i)
	r.awaitHealthy()
	r.checkCrash()
	r.awaitSafeToStop(r.otherThan(i)) // node i has then caught up
	r.disks.of(i).forbidCopies(false)
}

// scale goes to another number of nodes. New nodes may still be filling when the next operation begins.
func (r *routine) scale() {
	target := len(r.running)
	for target == len(r.running) {
		target = minNodes + r.rnd.IntN(maxNodes-minNodes+1)
	}
	for len(r.running) < target {
		r.add()
	}
	if len(r.running) > target {
		r.shrinkTo(target)
		r.awaitReplicas()
	}
	r.awaitHealthy()
	r.checkCrash()
}

// shrinkAndReturn serves from fewer nodes than a shard has replicas, and then starts the others again.
func (r *routine) shrinkAndReturn() {
	stopped := r.shrinkTo(1 + r.rnd.IntN(replicas-1))
	time.Sleep(r.between(0, 2*rebuildAfter))
	r.checkAvailable()
	r.startAgain(stopped)
}

func (r *routine) shrinkTo(target int) (stopped []int) {
	stopped = r.shuffled()[target:]
	for _, i := range stopped {
		if len(r.running) >= replicas { // safe-to-stop never agrees with fewer
			r.awaitSafeToStop(i)
		}
		r.stop(i)
	}
	return stopped
}

// stopAllInTurn shuts the cluster down as a script would, without waiting for safe-to-stop.
func (r *routine) stopAllInTurn() {
	r.shutDown.Store(true)
	defer r.shutDown.Store(false)
	all := r.shuffled()
	for _, i := range all {
		r.stop(i)
		time.Sleep(r.between(0, 3*time.Second))
	}
	r.startAgain(all)
}

func (r *routine) startAgain(stopped []int) {
	for _, i := range r.rnd.Perm(len(stopped)) {
		r.start(stopped[i])
	}
	r.awaitHealthy()
	r.awaitReplicas()
	r.checkCrash()
}

// shuffled returns the running nodes in a random order.
func (r *routine) shuffled() []int {
	all := slices.Sorted(slices.Values(r.running))
	r.rnd.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

func (r *routine) otherThan(node int) int {
	return r.running[(slices.Index(r.running, node)+1)%len(r.running)]
}

func (r *routine) between(least, most time.Duration) time.Duration {
	return least + time.Duration(r.rnd.Int64N(int64(most-least)))
}
