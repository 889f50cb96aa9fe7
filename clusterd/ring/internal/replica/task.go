package replica

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// All work that reads entries runs as a task. A task first reads everything that it needs. If
// Machine.mustLoad then reports that some of it is only on the disk, the task returns. The missing
// entries are requested in Ready.Reads, and the task runs again from its start when they have arrived.
// To the protocol this is the same as a packet that the network has delayed.

// task is a piece of work that may have to wait for the disk.
type task struct {
	// request is a packet to serve. If it is nil, the task calls run.
	request *ringpb.Packet
	run     func()
	// size is the share of taskQueue.bytes that belongs to this task.
	size  int
	reads readSet
}

const (
	// maxWaitingBytes bounds the requests that wait for the disk. Further ones are dropped, and their
	// senders retry.
	maxWaitingBytes = 64 << 20
	// maxReads bounds the length of Ready.Reads.
	maxReads = 256
	// maxOverlayBytes is the size of the overlay at which no new task starts. It is reached only if a
	// slow read keeps stored changes in memory.
	maxOverlayBytes = 8 * maxBatchBytes
)

// taskQueue holds the unfinished tasks. Each is in exactly one list, unless it is running.
type taskQueue struct {
	// fresh tasks have not run yet.
	fresh []*task
	// blocked tasks need a read that has not been requested yet.
	blocked []*task
	// reading tasks correspond to the reads in flight, in order.
	reading []*task
	// loaded tasks have received their entries and can run again.
	loaded []*task
	// bytes is the approximate memory of the requests in all lists.
	bytes int
	// running is set while a task runs. Tasks do not nest.
	running bool
	// awaitsResults is set from Ready.Reads until ReportRead, even if those tasks were dropped.
	awaitsResults bool
	// sweeping, scanning and scrubbing are set while the respective series of tasks is unfinished.
	sweeping, scanning, scrubbing bool
}

// mustLoad reports whether the running task has tried to read entries that are not in memory. What it
// has read is then incomplete, and it must return without changing or sending anything more.
func (m *Machine) mustLoad() bool {
	return m.disk != nil && m.disk.reads != nil && len(m.disk.reads.missing) > 0
}

// assertLoaded keeps a task from acting on an incomplete read.
func (m *Machine) assertLoaded() {
	if m.mustLoad() {
		panic("ring: a task has an effect although its entries are not loaded")
	}
}

// startTask runs a task now if possible, and queues it otherwise. It returns an error if the task has
// run and found its request malformed.
func (m *Machine) startTask(t *task) (err error) {
	q := &m.tasks
	list := &q.fresh
	if !q.running && len(q.fresh) == 0 && m.mayStartTask() {
		if err = m.attempt(t); len(t.reads.missing) == 0 {
			return err
		}
		list = &q.blocked
	}
	if t.request != nil {
		t.size = proto.Size(t.request) + 2*rowBytes
		if q.bytes+t.size > maxWaitingBytes {
			return nil
		}
	}
	*list, q.bytes = append(*list, t), q.bytes+t.size
	return nil
}

// startFunc starts a task that the store runs on its own behalf.
func (m *Machine) startFunc(run func()) {
	_ = m.startTask(&task{run: run}) // only requests can be malformed
}

// startSeries runs step in successive tasks until it returns false. It does nothing if the previous
// series with the same flag is unfinished.
func (m *Machine) startSeries(active *bool, step func() (more bool)) {
	if *active {
		return
	}
	*active = true
	m.startFunc(func() {
		more := step()
		if m.mustLoad() {
			return
		}
		*active = false
		if more {
			m.startSeries(active, step)
		}
	})
}

func (m *Machine) batchHasRoom() bool { return m.batches.bytes < m.cfg.batchBytes || m.cfg.Volatile }

func (m *Machine) mayStartTask() bool {
	return m.batchHasRoom() && (m.disk == nil || m.disk.overlayBytes < maxOverlayBytes)
}

// attempt runs a task once. The task is finished unless t.reads.missing has spans afterwards.
func (m *Machine) attempt(t *task) (err error) {
	m.repairDamage()
	if m.disk != nil {
		m.disk.begin(&t.reads)
		defer m.disk.end()
	}
	m.tasks.running = true
	if t.request != nil {
		err = m.serve(t.request)
	} else {
		t.run()
	}
	m.tasks.running = false
	return err
}

// runNextTask runs one queued task, and reports whether any could run.
func (m *Machine) runNextTask() bool {
	q := &m.tasks
	var t *task
	place := len(q.blocked)
	switch {
	case len(q.loaded) > 0 && m.batchHasRoom():
		t, place = popFront(&q.loaded), 0 // it goes first, so that few tasks hold entries at a time
	case len(q.fresh) > 0 && m.mayStartTask():
		t = popFront(&q.fresh)
	default:
		return false
	}
	_ = m.attempt(t) // a malformed request is dropped
	if len(t.reads.missing) > 0 {
		q.blocked = slices.Insert(q.blocked, place, t)
	} else {
		q.bytes -= t.size
	}
	return true
}

// popFront removes the first element of a queue, and leaves no reference to it behind.
func popFront[T any](queue *[]*T) *T {
	first := (*queue)[0]
	(*queue)[0], *queue = nil, (*queue)[1:]
	return first
}

// startReads returns the next reads, or nil until the results of the previous ones have been used.
func (m *Machine) startReads() (reads []DiskRead) {
	q := &m.tasks
	if q.awaitsResults || len(q.loaded) > 0 {
		return nil
	}
	for len(q.blocked) > 0 && len(reads) < maxReads {
		t := popFront(&q.blocked)
		if t.reads.isEmpty() {
			t.reads.storedBefore = m.batches.stored
		}
		q.reading, reads = append(q.reading, t), append(reads, DiskRead{t.reads.missing})
	}
	q.awaitsResults = len(reads) > 0
	return reads
}

// ReportRead delivers the results of Ready.Reads, in order. They may cover only the first reads; the
// others are then requested again. It also ends the state that [Machine.ReportUnreadable] began.
func (m *Machine) ReportRead(now time.Time, results []DiskResult) {
	m.now, m.unreadable = now, false
	q := &m.tasks
	for _, res := range results[:min(len(results), len(q.reading))] {
		t := popFront(&q.reading)
		m.disk.accept(&t.reads, res)
		q.loaded = append(q.loaded, t)
	}
	q.blocked, q.reading, q.awaitsResults = slices.Insert(q.blocked, 0, q.reading...), nil, false
	m.repairDamage()
	m.deliverLocal()
	m.forgetStoredChanges()
}

// forgetStoredChanges shrinks the overlay. A change must stay there while any task uses a read that
// was requested before the change was stored, because that read may have missed it.
func (m *Machine) forgetStoredChanges() {
	if m.disk == nil {
		return
	}
	q, upTo := &m.tasks, m.batches.stored
	for _, t := range q.reading {
		upTo = min(upTo, t.reads.storedBefore)
	}
	for _, list := range [][]*task{q.loaded, q.blocked} {
		for _, t := range list {
			if !t.reads.isEmpty() {
				upTo = min(upTo, t.reads.storedBefore)
			}
		}
	}
	if m.cfg.off.overlay {
		upTo = m.batches.stored
	}
	m.disk.forget(upTo)
}

// dropTasks abandons all tasks. Their requests count as lost by the network.
func (m *Machine) dropTasks() {
	m.tasks = taskQueue{awaitsResults: m.tasks.awaitsResults}
	for _, r := range m.ranges {
		if r.pull != nil && r.pull.busy {
			m.endPull(r)
		}
	}
	m.failHints()
	m.forgetStoredChanges()
}
