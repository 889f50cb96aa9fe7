package banktest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/smallcaps"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// The defaults of durable.Config and clusterd.Config.
const (
	replicas     = 3
	rebuildAfter = 15 * time.Second
	leaveTimeout = 10 * time.Second
)

const (
	routineShards   = 8
	routineAccounts = 50 // enough for every shard to have some
	callTimeout     = 30 * time.Second
	adminToken      = "the-token-of-the-routine-test"
)

var routineBank = bank.NewProgram(entity.KeepFullHistory())

// routine is the cluster of TestRoutine, and its operator.
type routine struct {
	*clustertest.Kit
	deployment
	rnd          *rand.Rand
	initialNodes int
	shardCap     int // replaces each cap of a shard, unless it is 0
	busyShard    int // has most payouts
	payouts      int // counts their IDs
	provider     *bank.Provider
	books        *bank.Books
	disks        diskSet
	admins       map[int]*admin.Handler
	running      []int

	// The load reads these from other goroutines.
	serving   atomic.Pointer[[]entity.Caller] // the running nodes, or the last one that ran
	shutDown  atomic.Bool                     // calls may fail
	reduced   atomic.Bool                     // calls are rare
	mayBeFull atomic.Bool                     // payouts may fill a shard, so debits may fail
}

func (r *routine) configure(i int) clusterd.Config {
	backend := smallcaps.Backend{
		Installer: embedded.New(durable.Config{Store: r.disks.of(i), Shards: routineShards, Expect: r.initialNodes}),
		Cap:       r.shardCap,
	}
	handlers := append(routineBank.Handlers(bank.Hooks{}), blobHandler())
	handlers = slices.Concat(handlers, r.provider.Handlers(), r.program.handlers)
	cfg := clusterd.Config{
		Seeds: []string{}, FoundAlone: len(r.running) == 0,
		Logger: nodeLogger(r.T.Output()), Services: []clusterd.Service{entity.Host(backend, handlers...)},
	}
	for _, seed := range r.running {
		cfg.Seeds = append(cfg.Seeds, r.Address(seed))
	}
	return cfg
}

func (r *routine) form(k *clustertest.Kit) {
	r.Kit, r.books, r.admins, r.disks.t = k, bank.NewBooks(k.T, routineBank), map[int]*admin.Handler{}, k.T
	r.provider, r.busyShard = bank.NewProvider(k.T), r.rnd.IntN(routineShards)
	for range r.initialNodes {
		r.add()
	}
	r.awaitHealthy()
	r.awaitReplicas()
	r.storeBallast()
	for _, branch := range branches {
		r.openBranch(branch)
	}
}

func (r *routine) add() {
	r.logf("add node %d", r.Len()+1)
	r.disks.add()
	r.enlist(r.Add())
}

func (r *routine) start(i int) {
	r.logf("start node %d", i)
	r.Restart(i)
	r.enlist(i)
}

// stop does what SIGTERM does.
func (r *routine) stop(i int) {
	r.logf("stop node %d", i)
	r.delist(i)
	r.disks.of(i).guardReplicas()
	began := time.Now()
	if err := r.Node(i).Close(); err != nil && !r.shutDown.Load() {
		r.fatalf("node %d has not left gracefully: %v", i, err)
	}
	if took := time.Since(began); took > leaveTimeout+longestRead {
		r.fatalf("node %d took %v to stop", i, took)
	}
}

func (r *routine) crash(i int) {
	r.logf("crash node %d", i)
	r.delist(i)
	r.Kill(i)
}

func (r *routine) enlist(i int) {
	handler, err := admin.New(r.Node(i), admin.Config{Token: adminToken})
	if err != nil {
		r.fatalf("node %d: %v", i, err)
	}
	r.admins[i] = handler
	r.setRunning(append(r.running, i))
}

func (r *routine) delist(i int) {
	r.setRunning(slices.DeleteFunc(r.running, func(other int) bool { return other == i }))
}

func (r *routine) setRunning(running []int) {
	r.running = running
	var serving []entity.Caller
	for _, i := range running {
		serving = append(serving, r.Node(i))
	}
	if len(serving) > 0 {
		r.serving.Store(&serving)
	}
}

// caller spreads numbered callers over the running nodes.
func (r *routine) caller(n int) entity.Caller {
	serving := *r.serving.Load()
	return serving[n%len(serving)]
}

func (r *routine) anyCaller() entity.Caller { return r.caller(r.rnd.IntN(maxNodes)) }

func (r *routine) startLoad() (stop func()) {
	var stopped atomic.Bool
	var callers sync.WaitGroup
	for n := range minNodes {
		rnd := rand.New(rand.NewPCG(r.rnd.Uint64(), 0))
		callers.Go(func() {
			for i := 0; !stopped.Load() && !r.T.Failed(); i++ {
				r.books.Transfer(r.T.Context(), r.teller(n+i), rnd, fmt.Sprint(n, ".", i), routineAccounts, bank.ByCall)
				time.Sleep(time.Duration(rnd.IntN(3000)) * time.Millisecond)
				for pause := 0; pause < 30 && r.reduced.Load(); pause++ {
					time.Sleep(time.Second)
				}
			}
		})
	}
	return func() { stopped.Store(true); callers.Wait() }
}

// reduceLoad saves CPU time during a long wait.
func (r *routine) reduceLoad() (restore func()) {
	r.reduced.Store(true)
	return func() { r.reduced.Store(false) }
}

// teller calls through a running node, and fails the test if nothing excuses an error.
func (r *routine) teller(n int) bank.Teller {
	return func(ctx context.Context, req bank.Request) bank.Response {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		excused := func() bool { return r.shutDown.Load() || req.Action == bank.Debit && r.mayBeFull.Load() }
		via, wasExcused := r.caller(n), excused()
		res := routineBank.Teller(via)(ctx, req)
		if !res.Handled() && !wasExcused && !excused() && slices.Contains(*r.serving.Load(), via) {
			r.T.Errorf("%s %+v through %s: %s", timestamp(), req, via.System().Address(), res.Error)
		}
		return res
	}
}

func (r *routine) awaitSafeToStop(i int) {
	r.T.Helper()
	r.get(i, "/safe-to-stop?wait=5m")
}

func (r *routine) get(i int, target string) (body []byte) {
	r.T.Helper()
	return r.request(i, "GET", target)
}

// request makes a request to a node's admin service, which must succeed.
func (r *routine) request(i int, method, target string) (body []byte) {
	r.T.Helper()
	req, res := httptest.NewRequest(method, target, nil), httptest.NewRecorder()
	req.Header.Set("Authorization", "Bearer "+adminToken)
	r.admins[i].ServeHTTP(res, req)
	if res.Code != http.StatusOK {
		r.fatalf("%s %s: %s", method, target, res.Body)
	}
	return res.Body.Bytes()
}

func (r *routine) awaitHealthy() {
	r.T.Helper()
	r.Settle()
	for _, i := range r.running {
		r.await(fmt.Sprintf("node %d is healthy", i), func() bool { return r.Node(i).Healthy() == nil })
	}
}

func (r *routine) await(what string, ok func() bool) {
	r.T.Helper()
	for began := time.Now(); !ok(); time.Sleep(100 * time.Millisecond) {
		if time.Since(began) > 5*time.Minute {
			r.fatalf("not in time: %s", what)
		}
	}
}

// eventually waits until an expensive check succeeds.
func (r *routine) eventually(limit time.Duration, check func() error) {
	r.T.Helper()
	began := time.Now()
	for err := check(); err != nil; err = check() {
		if time.Since(began) >= limit {
			r.fatalf("after %v: %v\nproblems: %+v", limit, err, r.problems())
		}
		time.Sleep(limit / 40)
	}
}

func (r *routine) must(err error) {
	r.T.Helper()
	if err != nil {
		r.fatalf("%v", err)
	}
}

func (r *routine) logf(format string, args ...any) {
	r.T.Helper()
	r.T.Log(timestamp(), fmt.Sprintf(format, args...))
}

func (r *routine) fatalf(format string, args ...any) {
	r.T.Helper()
	r.logf(format, args...)
	for _, row := range r.shardTable() {
		r.T.Logf("%+v", row)
	}
	r.T.FailNow()
}

func timestamp() string { return time.Now().Format("15:04:05.000") }
