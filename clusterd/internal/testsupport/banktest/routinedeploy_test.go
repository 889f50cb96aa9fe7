package banktest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file has the operations that change the program or its customers. Deployments use the restarts of other
// operations, because restarts take most of the CPU time.

var branches = []string{"north", "south", "west"}

const customersPerBranch = 8

// A seed makes only one of the changes, because a backfill of one index also corrects the others.
var changes = []func(*release){
	func(r *release) { r.secondIndex = !r.secondIndex },
	func(r *release) { r.version++ },
	func(r *release) { r.wideRows = true },
	func(r *release) { r.descending = true },
}

// deployment is the program that a starting node gets, and a model of its data.
type deployment struct {
	program  *customerProgram
	registry *registry
	previous *release       // nil before the first deployment
	change   func(*release) // that this seed deploys
	defect   defect         // that this seed tries to deploy
	limits   map[string]int // in euros, by customer
	// unedited holds the customers that the latest deployment has not written, so that any node can.
	unedited []string
}

func newDeployment(seed uint64) deployment {
	g := new(registry)
	return deployment{
		program: release{oldest: 1, version: 1, secondIndex: seed/2%2 == 1}.program(g), registry: g,
		change: changes[(seed+seed/5)%uint64(len(changes))], // each gets both even and odd seeds
		defect: defects[seed%uint64(len(defects))], limits: map[string]int{},
	}
}

func (r *routine) openBranch(branch string) {
	for i := range customersPerBranch {
		r.setLimit(fmt.Sprint(branch, "/", i))
	}
}

func (r *routine) setLimit(id string) {
	r.limits[id] += 1 + r.rnd.IntN(100)
	r.must(r.program.setLimit.Call(r.T.Context(), r.anyCaller(), id, r.limits[id]))
}

// nextRelease returns the seed's change, or else the rollback of that change.
func (r *routine) nextRelease() release {
	next := r.program.release
	next.oldest = next.version
	if old := r.previous; old != nil {
		next.wideRows, next.secondIndex, next.descending = old.wideRows, old.secondIndex, old.descending
		next.version += next.version - old.version // the former meaning needs a further version
		return next
	}
	r.change(&next)
	return next
}

// deploy changes the program. restartAll must restart every node.
func (r *routine) deploy(restartAll func()) {
	next := r.nextRelease()
	r.logf("deploy %+v", next)
	r.previous, r.program, r.unedited = new(r.program.release), next.program(r.registry), r.customersOf("")
	restartAll()
	if next.descending != r.previous.descending {
		for _, index := range r.program.indexes {
			r.request(r.running[0], "POST", "/reindex?kind=customer&name="+index.name)
		}
	}
	r.awaitIndexes()
	if next.version != r.previous.version {
		r.finishMigration()
	}
}

// editCustomers changes one customer and purges another, while nodes may run different programs.
func (r *routine) editCustomers() {
	ids := r.unedited
	r.rnd.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	r.setLimit(ids[0])
	r.purge(ids[1])
	r.unedited = ids[2:]
}

// finishMigration rewrites all customers, so that the next release needs no older converter.
func (r *routine) finishMigration() {
	for _, id := range r.listCustomers("") {
		r.must(r.program.kind.Rewrite(r.T.Context(), r.anyCaller(), id))
	}
	ctx, cancel := context.WithTimeout(r.T.Context(), time.Minute)
	defer cancel()
	r.must(enrollments.Rebuild(ctx, r.caller(0), entity.RebuildOptions{AcceptPartialHistory: true})) // status asks for it
	r.must(enrollments.WaitAll(ctx, r.caller(0)))
}

// tryBrokenProgram starts a stopped node with a program that must not become ready, and stops it again.
func (r *routine) tryBrokenProgram(i int) {
	good, broken := r.program, r.program.release
	broken.defect = r.defect
	r.logf("start node %d with a %s", i, broken.defect)
	r.program = broken.program(r.registry)
	r.Restart(i)
	r.program = good
	namesDefect := func() bool {
		err := r.Node(i).Healthy()
		if err == nil {
			r.fatalf("node %d is ready with a %s", i, broken.defect)
		}
		return strings.Contains(err.Error(), "customer")
	}
	r.await("the broken node says why it is not ready", namesDefect)
	time.Sleep(r.between(0, 12*time.Second)) // the node may repeat its check
	r.openBranch(branches[0])
	r.awaitIndexes()
	r.await("the broken node stays unready", namesDefect)
	r.stop(i)
}

// eraseBranch purges the customers of a branch, and then reuses one of their IDs.
func (r *routine) eraseBranch() {
	branch := branches[r.rnd.IntN(len(branches))]
	r.enrollFormerOwner(branch + "/0")
	for _, id := range r.listCustomers(branch) {
		r.purge(id)
	}
	if r.rnd.IntN(2) == 0 {
		r.reboot(r.shuffled()[0], 0)
	}
	r.enrollNextOwner(branch + "/0")
	r.checkCustomers()
}

func (r *routine) purge(id string) {
	r.must(r.program.kind.Purge(r.T.Context(), r.anyCaller(), id))
	delete(r.limits, id)
}

// checkCustomers also finds a purged customer of which only the history is left.
func (r *routine) checkCustomers() {
	r.listCustomers("")
	r.awaitIndexes()
}

// listCustomers returns the stored IDs with a prefix, which must be those of the model.
func (r *routine) listCustomers(prefix string) (ids []string) {
	for id, err := range r.program.kind.IDs(r.T.Context(), r.anyCaller(), prefix) {
		r.must(err)
		ids = append(ids, id)
	}
	slices.Sort(ids)
	if want := r.customersOf(prefix); !slices.Equal(ids, want) {
		r.fatalf("got the customers %q, want %q", ids, want)
	}
	return ids
}

func (r *routine) awaitIndexes() {
	r.T.Helper()
	r.eventually(40*time.Second, func() error {
		for _, index := range r.program.indexes {
			for i, branch := range branches {
				got, err := index.list(r.T.Context(), r.caller(i), branch)
				if want := r.recompute(index, branch); err != nil || !slices.Equal(got, want) {
					return fmt.Errorf("the %s index lists %v, %v; want %v", index.name, got, err, want)
				}
			}
		}
		return nil
	})
}

func (d *deployment) customersOf(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.limits)), func(id string) bool { return !strings.HasPrefix(id, prefix) })
}

func (d *deployment) recompute(index customerIndex, branch string) (rows []string) {
	state := func(id string) customer { return customer{d.limits[id] * unitsPerEuro(d.program.version)} }
	ids := d.customersOf(branch)
	slices.SortStableFunc(ids, func(a, b string) int { return cmp.Compare(d.program.orderOf(state(a)), d.program.orderOf(state(b))) })
	for _, id := range ids {
		rows = append(rows, index.rowOf(id, state(id)))
	}
	return rows
}
