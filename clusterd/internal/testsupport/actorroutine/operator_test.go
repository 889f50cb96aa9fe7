package actorroutine

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
)

const maxLatency = 100 * time.Millisecond // of a slow link, in each direction

// operator makes the seeded choices for a cluster, each of whose running nodes has a P.
type operator[P any] struct {
	*clustertest.Kit
	seed    uint64
	rnd     *rand.Rand
	members map[int]P // by running node
}

func newOperator[P any](seed uint64) operator[P] {
	return operator[P]{seed: seed, rnd: rand.New(rand.NewPCG(seed, 0)), members: map[int]P{}}
}

// reportFaults fails the test with the faults of an operation.
func (o *operator[P]) reportFaults(operation string, faults []string) {
	o.T.Helper()
	for _, fault := range faults {
		o.T.Errorf("%s: %s", operation, fault)
	}
}

// slowLinks slows one link of the subject and one random link. A detour is then faster than either.
func (o *operator[P]) slowLinks(subject int) {
	for a := 1; a <= o.Len(); a++ {
		for b := 1; b < a; b++ {
			o.Slow(a, b, 0)
		}
	}
	for _, a := range []int{subject, o.shuffled()[0]} {
		b, latency := o.others(a)[0], o.between(maxLatency/5, maxLatency)
		o.logf("latency of %v between nodes %d and %d", latency, a, b)
		o.Slow(a, b, latency)
	}
}

func (o *operator[P]) running() []int { return slices.Sorted(maps.Keys(o.members)) }

// shuffled returns the running nodes in a random order.
func (o *operator[P]) shuffled() []int {
	all := o.running()
	o.rnd.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// others is like shuffled, but omits one node.
func (o *operator[P]) others(node int) []int {
	return slices.DeleteFunc(o.shuffled(), func(i int) bool { return i == node })
}

func (o *operator[P]) oneIn(n int) bool { return o.rnd.IntN(n) == 0 }

func (o *operator[P]) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(o.rnd.Int64N(int64(most-least)))).Truncate(time.Millisecond)
}

func (o *operator[P]) check(err error) {
	o.T.Helper()
	if err != nil {
		o.T.Fatal(err)
	}
}

func (o *operator[P]) logf(format string, args ...any) {
	o.T.Helper()
	o.T.Log(clock(time.Now()), fmt.Sprintf(format, args...))
}

func clock(t time.Time) string { return t.UTC().Format("04:05.000") }
