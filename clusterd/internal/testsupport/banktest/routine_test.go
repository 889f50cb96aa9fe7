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

// operation begins and ends with a healthy cluster of minNodes to maxNodes running nodes.
type operation struct {
	name string
	run  func(*routine)
}

// operations are what happens to a cluster in every seed.
var operations = []operation{
	{"rolling deployment", func(r *routine) { r.deploy(r.rollingRestart) }},
	{"long reboot", (*routine).longReboot},
	{"scale", (*routine).scale},
	{"scale in and return", (*routine).scaleInAndReturn},
	{"deployment with a full stop", func(r *routine) { r.deploy(r.stopAllInTurn) }},
	{"erase a branch", (*routine).eraseBranch},
	{"burst of workflows", (*routine).burst},
	{"short outage", (*routine).shortOutage},
	{"repeated crashes", (*routine).repeatedCrashes},
}

// variant adds operations of more than ten minutes, which cost too much CPU time to play in every seed.
type variant struct {
	extra        []operation
	endsInOutage bool // after the final checks
}

var variants = [...]variant{
	{endsInOutage: true},
	{extra: []operation{{"long outage", (*routine).longOutage}}},
	{},
	{extra: []operation{{"long tasks", (*routine).longTasks}}},
}

// finalChecks run after the last operation, when the load has stopped.
var finalChecks = []func(*routine){
	(*routine).awaitReplicas,
	(*routine).checkBallast,
	(*routine).checkCustomers,
	func(r *routine) { r.books.Audit(r.caller(0)) },
	func(r *routine) { r.must(r.payoutsSettled()) },
	(*routine).awaitJob,
	(*routine).awaitNoProblems,
}

// TestRoutine runs the bank through each operation, in a seeded order and with the default timeouts. A node
// stops sooner than its replicas can be copied. Besides the final checks, these rules must hold:
//
//   - No call fails, unless its own node or the whole cluster is stopping. Only debits may also fail, while
//     workflows fill small caps.
//   - After safe-to-stop has agreed and the node has returned, any one crash leaves every shard available.
//   - A node that stops deletes a replica only if three other nodes have a complete one.
//   - A node that returns catches up from the log, unless it was away for long enough to be replaced.
//   - LeaveTimeout bounds a stop.
//   - Workflows finish soon, also after crashes and outages, and with every cap at ten, as in the even seeds.
//   - Status names the work that an outage has delayed for ten minutes, and reports nothing about healthy work.
//   - A program that cannot read the stored data does not become ready, and its node disturbs no call.
//   - After a deployment, its rollback or a purge, the indexes equal a recomputation.
//   - Work that repeats its keys after a purge finishes, and nothing of an ID's former owner reaches the next.
func TestRoutine(t *testing.T) {
	forSeeds(t, longtest.Pick[uint64](2, 8), func(t *testing.T, seed uint64) {
		r := &routine{rnd: rand.New(rand.NewPCG(seed, 0)), initialNodes: minNodes + int((seed-1)%(maxNodes-minNodes+1))}
		r.deployment = newDeployment(seed)
		if seed%2 == 0 {
			r.shardCap = smallCap
		}
		const n = uint64(len(variants))
		v := variants[(seed+seed/n)%n] // each gets both even and odd seeds
		clustertest.Run(t, 0, r.configure, func(k *clustertest.Kit) {
			r.form(k)
			r.play(slices.Concat(operations, v.extra))
			if v.endsInOutage {
				r.logf("outage until the end")
				r.lastingOutage()
			}
		})
	})
}

func (r *routine) play(operations []operation) {
	defer r.books.StartReaders(minNodes, r.caller)()
	stopLoad := r.startLoad()
	defer stopLoad()
	for _, i := range r.rnd.Perm(len(operations)) {
		r.logf("%s, with nodes %v", operations[i].name, r.running)
		operations[i].run(r)
		r.mayBeFull.Store(false)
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
		r.editCustomers()
	}
}

// longReboot returns with a broken program, which is rolled back.
func (r *routine) longReboot() {
	r.reboot(r.shuffled()[0], r.between(rebuildAfter+5*time.Second, time.Minute), r.tryBrokenProgram)
}

func (r *routine) reboot(i int, downtime time.Duration, beforeStart ...func(node int)) {
	r.awaitSafeToStop(i)
	keepsReplicas := r.replicated() && (len(r.running) == replicas || downtime < rebuildAfter)
	r.disks.of(i).forbidCopies(keepsReplicas)
	r.stop(i)
	time.Sleep(downtime)
	for _, step := range beforeStart {
		step(i)
	}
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
		r.scaleInTo(target)
		r.awaitReplicas()
	}
	r.awaitHealthy()
	r.checkCrash()
}

// scaleInAndReturn serves from fewer nodes than a shard has replicas, and then starts the others again.
func (r *routine) scaleInAndReturn() {
	stopped := r.scaleInTo(replicas - 1)
	time.Sleep(r.between(0, 2*rebuildAfter))
	r.checkAvailable()
	r.startAgain(stopped)
}

func (r *routine) scaleInTo(target int) (stopped []int) {
	stopped = r.shuffled()[target:]
	for _, i := range stopped {
		r.awaitSafeToStop(i)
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
