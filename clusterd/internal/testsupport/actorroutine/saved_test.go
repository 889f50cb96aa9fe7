package actorroutine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
	"github.com/pando-go/pando/clusterd/sharding"
)

const (
	writerPace = 400 * time.Millisecond // the mean interval between the messages of a node

	// recoveryTime is how long a healthy cluster may need to restart a journal for its timer, and to retry saves.
	recoveryTime = 20 * time.Second
)

// The journals. Those with timers get only one message.
var (
	busyJournals    = append(journalIDs("busy", 4), journalIDs(eagerPrefix, 4)...)
	idleJournals    = journalIDs("idle", 6) // are often passivated
	tickingJournals = journalIDs("ticking", 4)
	alarmJournals   = journalIDs("alarm", 4)
	allJournals     = slices.Concat(busyJournals, idleJournals, tickingJournals, alarmJournals)
)

func journalIDs(prefix string, n int) (ids []string) {
	for i := range n {
		ids = append(ids, fmt.Sprint(prefix, i))
	}
	return ids
}

// savedOperation begins and ends with a healthy cluster. Its subject is a random node with a slow link.
type savedOperation struct {
	name string
	run  func(r *savedRoutine, subject int)
}

var savedOperations = []savedOperation{
	{"crash", (*savedRoutine).crashAndRestart},
	{"pause", (*savedRoutine).pause},
	{"partition", (*savedRoutine).partition},
	{"store outage", (*savedRoutine).outage},
	{"deploy", (*savedRoutine).deploy},
	{"restart of all nodes", (*savedRoutine).restartAll},
	{"backup and restore", (*savedRoutine).backUpAndRestore},
}

// TestSavedRoutine runs saved entities through each of savedOperations, in a seeded order. Their handlers also
// fail, panic and call saved.Now, and idle ones are passivated. These rules must hold:
//
//   - A state goes back only after a panic, a crash or removal of its node, or a restore.
//   - It then loses at most the interval and two writes, counted from when the store last worked or the backup
//     began. The stored copy never lags by more than that either.
//   - It never goes back behind a state that was read from the store, or that saved.Now has confirmed.
//   - No change of a replaced instance is stored.
//   - A field that a deploy adds is kept, also by nodes of the old release.
//   - Timers continue although their entities get no message, and fire no more often than they are due.
func TestSavedRoutine(t *testing.T) {
	playSaved(t, longtest.Pick[uint64](1, 12), func(*testing.T) storage { return newDisks() })
}

// TestSystemSavedRoutineOnPostgres uses a real server. Virtual time stands still while a node waits for it.
func TestSystemSavedRoutineOnPostgres(t *testing.T) {
	longtest.Only(t)
	playSaved(t, longtest.Pick[uint64](1, 4), func(t *testing.T) storage { return newDatabase(pgtest.Start(t)) })
}

func playSaved(t *testing.T, defaultSeeds uint64, newStorage func(*testing.T) storage) {
	for i := range cmp.Or(*seeds, defaultSeeds) {
		t.Run(fmt.Sprint("seed=", *first+i), func(t *testing.T) {
			r := &savedRoutine{operator: newOperator[*writer](*first + i), audit: newHistoryAudit(allJournals), storage: newStorage(t)}
			r.release = newRelease[oldState](r.audit)
			clustertest.Run(t, 0, r.configure, func(k *clustertest.Kit) {
				defer r.stopWriters()
				r.form(k)
				for _, i := range r.rnd.Perm(len(savedOperations)) {
					r.play(savedOperations[i])
				}
			})
		})
	}
}

// savedRoutine is the cluster of TestSavedRoutine.
type savedRoutine struct {
	operator[*writer]
	audit   *historyAudit
	storage storage
	release *release // of the nodes that start
}

// storage is a backend, and its faults.
type storage interface {
	// open returns the backend for a new process of a node.
	open(t *testing.T, node int) entity.Backend
	// cut separates a process from the store, if that needs more than cutting its links, until the returned call.
	cut(node int) (heal func())
	// crash drops what a killed node has not made durable.
	crash(node int)
	// fail refuses all writes for d, and returns immediately.
	fail(d time.Duration)
	// backUp takes a backup of the running nodes. The returned function restores it, while none runs.
	backUp(t *testing.T, nodes []*clusterd.Node) (restore func())
}

func (r *savedRoutine) configure(i int) clusterd.Config {
	log := slog.DiscardHandler
	if *nodeLogs {
		log = slog.NewTextHandler(r.T.Output(), nil)
	}
	return clusterd.Config{
		Logger:   slog.New(log).With("process", r.Address(i)),
		Services: []clusterd.Service{entity.Host(r.storage.open(r.T, i), r.release.handlers...), r.release.host},
	}
}

// form starts the nodes, and sends the only message to the journals with timers.
func (r *savedRoutine) form(k *clustertest.Kit) {
	r.Kit = k
	for range initialNodes {
		r.Begin()
	}
	r.awaitHealthy()
	for i := 1; i <= r.Len(); i++ {
		r.enlist(i)
	}
	r.askAll(tickingJournals, startTicks)
	r.askAll(alarmJournals, startAlarm)
	r.recover()
}

func (r *savedRoutine) play(op savedOperation) {
	subject := r.shuffled()[0]
	r.logf("%s: node %d", op.name, subject)
	r.slowLinks(subject)
	op.run(r, subject)
	r.recover()
	r.reportFaults(op.name, r.audit.takeReports())
}

// runLoad lets the journals change for long enough that a missing save shows.
func (r *savedRoutine) runLoad() { time.Sleep(r.between(maxLoss, maxLoss+saveInterval)) }

// recover waits until all timers have fired again and all journals have started, and then checks the copies.
func (r *savedRoutine) recover() {
	r.awaitHealthy()
	r.checkCopies() // waits for the shards
	timed, began := slices.Concat(tickingJournals, alarmJournals), time.Now()
	r.askAll(slices.Concat(busyJournals, idleJournals), look)
	r.audit.expectHealthy()
	r.runLoad()
	for len(r.audit.silent(timed, began)) > 0 && time.Since(began) < recoveryTime {
		time.Sleep(tickPeriod)
	}
	for _, id := range r.audit.silent(timed, began) {
		r.audit.fail("lost timers", "%s has not fired since %s", id, clock(began))
	}
	r.checkCopies()
}

func (r *savedRoutine) checkCopies() { r.each(allJournals, r.members[r.shuffled()[0]].checkCopy) }

func (r *savedRoutine) awaitHealthy() {
	r.Settle()
	for i := 1; i <= r.Len(); i++ {
		r.Eventually("the node is healthy", func() bool { return r.Node(i).Healthy() == nil })
	}
}

// askAll waits until some journals have handled a message.
func (r *savedRoutine) askAll(ids []string, m edit) {
	w := r.members[r.shuffled()[0]]
	r.each(ids, func(ctx context.Context, id string) error {
		for {
			_, err := actor.Ask[any](ctx, w.journal(id).With(m).Ack())
			if !errors.Is(err, sharding.ErrNotStarted) || !sleep(ctx, writerPace) { // failed loads leave a backoff
				return err
			}
		}
	})
}

// each calls f for some journals concurrently, and expects no error.
func (r *savedRoutine) each(ids []string, f func(ctx context.Context, id string) error) {
	ctx, cancel := context.WithTimeout(r.T.Context(), recoveryTime)
	defer cancel()
	var calls sync.WaitGroup
	defer calls.Wait()
	for _, id := range ids {
		calls.Go(func() {
			if err := f(ctx, id); err != nil {
				r.audit.fail("unavailable journals", "%s %s: %v", clock(time.Now()), id, err)
			}
		})
	}
}

// crashAndRestart lets a node crash, at times during its leave, and start again before or after its removal.
func (r *savedRoutine) crashAndRestart(subject int) {
	silent, leaving, quick := r.oneIn(2), r.oneIn(4), r.oneIn(3)
	r.logf("silent: %t, leaving: %t, quick restart: %t", silent, leaving, quick)
	if n := r.Node(subject); leaving {
		var leave sync.WaitGroup
		defer leave.Wait()
		leave.Go(func() { _ = n.Close() }) // the crash interrupts it
		time.Sleep(r.between(0, 5*maxLatency))
	}
	if silent {
		r.Split([]int{subject}, r.others(subject))
	}
	r.crash(subject)
	if quick {
		time.Sleep(r.between(0, transitTime))
	} else {
		r.Settle()
	}
	r.HealAll()
	r.restart(subject)
}

func (r *savedRoutine) pause(subject int) {
	r.isolate(subject, func() { r.Freeze(subject) }, func() { r.Thaw(subject) })
}

func (r *savedRoutine) partition(subject int) {
	r.isolate(subject, func() { r.Split([]int{subject}, r.others(subject)) }, r.HealAll)
}

// isolate cuts a node off twice: briefly, which must lose nothing, and then until it is removed. The node may
// still reach a database meanwhile.
func (r *savedRoutine) isolate(subject int, begin, end func()) {
	r.audit.expectDegraded()
	begin()
	time.Sleep(r.between(transitTime/2, transitTime))
	end()
	r.recover()

	r.logf("node %d is cut off until its removal", subject)
	r.audit.expectFailure(r.Node(subject).System())
	if r.oneIn(2) {
		defer r.storage.cut(subject)()
	}
	begin()
	r.SettleAmong(r.others(subject)...)
	time.Sleep(r.between(0, 3*saveInterval)) // the next instances may have saved, or not
	r.logf("node %d is back", subject)
	end()
}

// outage loses nothing, unless a node also crashes.
func (r *savedRoutine) outage(subject int) {
	lasts, crashes := r.between(saveInterval, 15*time.Second), r.oneIn(2)
	r.logf("it lasts %v, crash: %t", lasts, crashes)
	r.audit.expectDegraded()
	r.storage.fail(lasts)
	time.Sleep(lasts / 2)
	if crashes {
		r.crash(subject)
	}
	time.Sleep(lasts / 2)
	if crashes {
		r.restart(subject)
	}
}

// deploy adds a field with a rolling restart. At times, a node of the new release crashes during the deploy.
func (r *savedRoutine) deploy(int) {
	r.release = newRelease[newState](r.audit)
	nodes := r.shuffled()
	crashAfter := nodes[r.rnd.IntN(len(nodes))]
	for _, i := range nodes {
		r.slowLinks(i)
		r.leave(i)
		r.restart(i)
		r.awaitHealthy()
		if i == crashAfter && r.oneIn(2) {
			r.runLoad()
			r.crashAndRestart(i)
			r.recover()
		}
	}
}

// restartAll follows a shutdown, which must lose nothing, or a crash of all nodes.
func (r *savedRoutine) restartAll(subject int) {
	if r.oneIn(2) {
		r.crash(r.running()...)
	} else {
		r.logf("shutdown")
		r.stopWriters()
		r.check(r.Node(subject).Shutdown(r.T.Context()))
		for i := 1; i <= r.Len(); i++ {
			<-r.Node(i).Done()
			r.check(r.Node(i).Err())
		}
		r.audit.expectDegraded() // until a majority is back
	}
	r.startAll()
}

func (r *savedRoutine) backUpAndRestore(int) {
	var nodes []*clusterd.Node
	for _, i := range r.shuffled() {
		nodes = append(nodes, r.Node(i))
	}
	rollBack := r.audit.markBackup()
	restore := r.storage.backUp(r.T, nodes)
	r.runLoad()
	r.crash(r.running()...)
	rollBack()
	restore()
	r.startAll()
}

func (r *savedRoutine) startAll() {
	for i := 1; i <= r.Len(); i++ {
		r.restart(i)
	}
}

func (r *savedRoutine) crash(nodes ...int) {
	r.logf("crash of nodes %v", nodes)
	for _, i := range nodes {
		r.audit.expectFailure(r.Node(i).System())
		r.storage.cut(i) // Kit.Kill still stops the actors, which would save
	}
	for _, i := range nodes {
		r.Kill(i)
		r.storage.crash(i)
		r.stopWriter(i)
	}
}

func (r *savedRoutine) leave(i int) {
	r.logf("stop node %d", i)
	r.stopWriter(i)
	if err := errors.Join(r.Node(i).Close(), r.Node(i).Err()); err != nil {
		r.T.Errorf("node %d has not left gracefully: %v", i, err)
	}
}

func (r *savedRoutine) restart(i int) {
	r.logf("start node %d", i)
	r.Restart(i)
	r.enlist(i)
}

// enlist starts the writer of a new process.
func (r *savedRoutine) enlist(i int) {
	ctx, cancel := context.WithCancel(context.Background())
	w := &writer{release: r.release, node: r.Node(i), audit: r.audit, cancel: cancel}
	rnd := rand.New(rand.NewPCG(r.rnd.Uint64(), 0))
	w.active.Go(func() {
		for sleep(ctx, time.Duration(rnd.Int64N(int64(2*writerPace)))) {
			w.takeTurn(ctx, rnd)
		}
	})
	r.members[i] = w
}

func (r *savedRoutine) stopWriter(i int) {
	r.members[i].cancel()
	r.members[i].active.Wait()
	delete(r.members, i)
}

func (r *savedRoutine) stopWriters() {
	for _, i := range r.running() {
		r.stopWriter(i)
	}
}

// writer makes the load of one process.
type writer struct {
	*release
	node   *clusterd.Node
	audit  *historyAudit
	cancel context.CancelFunc
	active sync.WaitGroup
}

func (w *writer) takeTurn(ctx context.Context, rnd *rand.Rand) {
	pick := func(ids []string) string { return ids[rnd.IntN(len(ids))] }
	id := pick(busyJournals)
	if rnd.IntN(10) == 0 {
		id = pick(idleJournals)
	}
	switch n := rnd.IntN(100); {
	case n < 2:
		w.journal(id).Tell(writePanic)
	case n < 4:
		w.journal(id).Tell(writeFail)
	case n < 8:
		w.journal(id).Tell(writeNow)
	case n < 30:
		id := pick(allJournals)
		w.active.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, transitTime)
			defer cancel()
			_ = w.checkCopy(ctx, id) // the store may be unavailable
		})
	default:
		w.journal(id).Tell(write)
	}
}

func (w *writer) journal(id string) actor.Ref[edit] { return w.journals.Ref(w.node.System(), id) }

func (w *writer) checkCopy(ctx context.Context, id string) error {
	check := w.audit.beginRead(id)
	got, err := w.readStored(ctx, w.node, id)
	if err == nil {
		check(got)
	}
	return err
}
