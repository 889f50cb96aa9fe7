// Package entitytest runs entities without a cluster or a disk, in virtual time. Calls, timers, sends,
// tasks, jobs and projections use the same runtime as on a node.
//
//	entitytest.Run(t, handlers, func(k *entitytest.Kit) {
//		err := Place.Call(k.Context(), k, "order-1", order)
//		k.Advance(7 * 24 * time.Hour)
//	})
//
// The test runs in a testing/synctest bubble, whose clock starts at midnight UTC on 2000-01-01. Tasks
// should not use the network there: replace them with [entity.Task.Fake].
package entitytest

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/memory"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// Kit is one test's entities. It is an [entity.Caller]. Report failures through the Kit, not through
// the t that was passed to Run.
type Kit struct {
	testing.TB
	node atomic.Pointer[node] // Deploy replaces it

	mu        sync.Mutex
	published map[string][]any // by topic
}

// Run calls test with an empty store.
func Run(t *testing.T, handlers []entity.Handler, test func(*Kit)) {
	t.Helper()
	run(t, handlers, nil, 0, test)
}

// RunWithCrashes runs test once without a crash, and then twice for each commit. A crash right before
// the commit makes its handlers and tasks run again. A crash right after it loses its replies and
// publications. handlers is called for each run, so that it can create new fakes.
func RunWithCrashes(t *testing.T, handlers func() []entity.Handler, test func(*Kit)) {
	t.Helper()
	commits := run(t, handlers(), nil, 0, test)
	for n := 1; n <= commits && !t.Failed(); n++ {
		t.Run(fmt.Sprint("crash before commit ", n), func(t *testing.T) { run(t, handlers(), (*entities.Alone).CrashBefore, n, test) })
		t.Run(fmt.Sprint("crash after commit ", n), func(t *testing.T) { run(t, handlers(), (*entities.Alone).CrashAfter, n, test) })
	}
}

func run(t *testing.T, handlers []entity.Handler, crash func(*entities.Alone, int), commit int, test func(*Kit)) (commits int) {
	t.Helper()
	actortest.Run(t, func(actors *actortest.Kit) {
		k := &Kit{TB: actors.TB, published: map[string][]any{}}
		app, err := declare(handlers)
		if err != nil {
			k.Fatal(err)
		}
		k.start(actors.System(), app, func(cfg entities.Config) (*entities.Alone, error) { return entities.RunAlone(cfg, memory.New()) })
		defer k.stop()
		before := k.store().Commits() // these have scheduled the jobs and recorded the types
		if crash != nil {
			crash(k.store(), before+commit)
		}
		test(k)
		commits = k.store().Commits() - before
	})
	return commits
}

// System implements [entity.Caller].
func (k *Kit) System() *actor.System { return k.node.Load().sys }

func (k *Kit) store() *entities.Alone { return k.node.Load().store }

// Advance lets d of virtual time pass, and waits until everything that is due has run. Advance(0) waits
// for the sends and tasks that need no time.
func (k *Kit) Advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// Crash discards everything but the committed data, and restarts after downtime.
func (k *Kit) Crash(downtime time.Duration) {
	k.Helper()
	synctest.Wait()
	k.store().Stop()
	k.Advance(downtime)
	if err := k.store().Restart(); err != nil {
		k.Fatal(err)
	}
	synctest.Wait()
}

// State returns an entity's committed state once all due work has run, or nil if it has none.
func State[S any](k *Kit, kind *entity.Kind[S], id string) *S {
	k.Helper()
	synctest.Wait()
	for e, err := range kind.List(k.Context(), k) {
		if err != nil {
			k.Fatal(err)
		}
		if e.ID == id {
			return e.State
		}
	}
	return nil
}

// Published returns what turns have published to a topic so far, in order.
func Published[M any](k *Kit, topic pubsub.Topic[M]) (all []M) {
	synctest.Wait()
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, m := range k.published[topic.Name()] {
		all = append(all, m.(M))
	}
	return all
}
