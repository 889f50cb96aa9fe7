package actor

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

const (
	// askAddress is the PID address of askers inside this system.
	askAddress = "$ask"
	// askPrefix begins the id under which other nodes answer an asker.
	askPrefix = "$ask/"
	// forever means no time-out.
	forever time.Duration = -1 << 63
)

// A correlation id has the shard in its low bits and the shard's sequence number above them. The
// sequence starts at random in each incarnation, so a late answer matches no other ask, even if
// it was meant for an earlier incarnation. An actor replaces the high bits; see [core.askTag].
const (
	askShards      = 1 << shardBits
	shardBits      = 4
	maxPendingAsks = 1 << 22 // of a shard
	// maxRetainedAsks is the largest peak after which a shard keeps its empty map.
	maxRetainedAsks = 256
	// timerResolution is the best precision of time-outs. Above a peak of 500 asks in a shard,
	// the precision is scanTimePerAsk for each of them, which bounds the cost of scanning.
	timerResolution = time.Millisecond
	scanTimePerAsk  = 2 * time.Microsecond
	// maxTimeout caps time-outs at a century.
	maxTimeout = 100 * 365 * 24 * time.Hour
)

// askTable holds the pending asks. It is also the one process to which all answers go.
type askTable struct {
	sys        *System
	epoch      time.Time
	shards     [askShards]askShard
	replyChans sync.Pool // of chan any with room for one
}

type askShard struct {
	mu      sync.Mutex
	pending map[uint64]pendingAsk // by correlation
	peak    int                   // the largest size of pending since the map was made
	seq     uint64                // of the last ask
	closed  bool

	// One timer serves all time-outs of the shard.
	timer        *time.Timer
	firesAt      time.Duration // by askTable.now; 0 if the timer is not set
	withDeadline int           // how many pending asks can time out

	watchers *askWatchers // nil until somebody watches an asker
	_        [32]byte     // a cache line apart
}

// pendingAsk is an ask that waits for its answer. The goroutine that removes it from the table
// completes it, so it completes once.
type pendingAsk struct {
	askTarget
	replyCh      chan any         // gets the answer
	continuation *askContinuation // gets the answer instead, if set
	deadline     time.Duration    // by askTable.now; 0 = never
}

func newAskTable(s *System) *askTable {
	a := &askTable{sys: s, epoch: time.Now()}
	for i := range a.shards {
		a.shards[i].seq = rand.Uint64N(1 << (62 - shardBits))
	}
	return a
}

// now is the time since the epoch. It is cheaper than a time.Time, and never 0.
func (a *askTable) now() time.Duration { return time.Since(a.epoch) + 1 }

func (a *askTable) shard(corr uint64) *askShard { return &a.shards[corr%askShards] }

// add registers an ask, which ends with ErrTimeout after d, and returns its correlation id. The
// error is ErrClosed if the system is closed.
func (a *askTable) add(c pendingAsk, d time.Duration) (uint64, error) {
	n := rand.Uint64() % askShards
	sh := &a.shards[n]
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.closed {
		return 0, ErrClosed
	}
	if len(sh.pending) >= maxPendingAsks {
		return 0, ErrMailboxFull
	}
	sh.seq++
	corr := sh.seq<<shardBits | n
	if c.continuation != nil {
		corr = c.continuation.corr | corr&(1<<orderKeyShift-1)
	}
	if d != forever {
		now := a.now()
		c.deadline = now + min(max(d, 0), maxTimeout)
		sh.withDeadline++
		sh.armTimer(a, c.deadline, now)
	}
	if sh.pending == nil {
		sh.pending = make(map[uint64]pendingAsk)
	}
	sh.pending[corr] = c
	sh.peak = max(sh.peak, len(sh.pending))
	return corr, nil
}

// remove takes an ask out of the table. The caller must complete it.
func (a *askTable) remove(corr uint64) (pendingAsk, bool) {
	sh := a.shard(corr)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	c, ok := sh.pending[corr]
	if ok {
		sh.removeLocked(corr, c)
	}
	return c, ok
}

// removeLocked deletes an ask. A map that grew in a burst is freed when it becomes empty.
func (sh *askShard) removeLocked(corr uint64, c pendingAsk) {
	sh.watchers.notify(corr)
	delete(sh.pending, corr)
	if c.deadline != 0 {
		sh.withDeadline--
	}
	if len(sh.pending) == 0 && sh.peak > maxRetainedAsks {
		sh.pending, sh.peak = nil, 0
	}
}

// complete ends an ask with an answer from a node, which is "" for this one. It returns false if the ask is not pending.
func (a *askTable) complete(corr uint64, node string, answer any) bool {
	c, ok := a.remove(corr)
	if ok {
		c.complete(node, answer)
	}
	return ok
}

func (c *pendingAsk) complete(node string, answer any) {
	if c.continuation != nil {
		c.continuation.postFrom(node, answer)
	} else {
		c.replyCh <- answer // never blocks: room for one, and one answer
	}
}

// armTimer makes the timer fire by t, within its precision. It is called under mu.
func (sh *askShard) armTimer(a *askTable, t, now time.Duration) {
	wait := max(t-now, timerResolution, time.Duration(sh.peak)*scanTimePerAsk)
	if sh.firesAt != 0 && now+wait >= sh.firesAt { // never later: short time-outs would put it off for ever
		return
	}
	sh.firesAt = now + wait
	if sh.timer == nil {
		sh.timer = time.AfterFunc(wait, func() { sh.expire(a) })
	} else {
		sh.timer.Reset(wait)
	}
}

// expire fails the asks that are past their deadline, and sets the timer for the next.
func (sh *askShard) expire(a *askTable) {
	ended := sh.removeExpired(a)
	for i := range ended {
		ended[i].complete("", refusal(ErrTimeout))
	}
}

func (sh *askShard) removeExpired(a *askTable) (ended []pendingAsk) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.firesAt = 0
	if sh.withDeadline == 0 {
		return nil
	}
	now, next := a.now(), time.Duration(0)
	for corr, c := range sh.pending { // order: asks are spread over the shards at random anyway
		switch {
		case c.deadline == 0:
		case c.deadline <= now:
			sh.removeLocked(corr, c)
			ended = append(ended, c)
		case next == 0 || c.deadline < next:
			next = c.deadline
		}
	}
	if next != 0 {
		sh.armTimer(a, next, now)
	}
	return ended
}

// completeIf completes with answer each ask for which ends returns true. ends may modify the ask.
func (a *askTable) completeIf(answer any, ends func(*pendingAsk) bool) {
	for i := range a.shards {
		for _, c := range a.shards[i].removeIf(ends) {
			c.complete("", answer)
		}
	}
}

func (sh *askShard) removeIf(ends func(*pendingAsk) bool) (ended []pendingAsk) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for corr, c := range sh.pending { // order: as in removeExpired
		if ends(&c) {
			sh.removeLocked(corr, c)
			ended = append(ended, c)
		} else {
			sh.pending[corr] = c
		}
	}
	return ended
}

// setTarget records where an ask was forwarded to.
func (a *askTable) setTarget(corr uint64, to *pa.PID) {
	sh := a.shard(corr)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if c, ok := sh.pending[corr]; ok {
		c.moveTo(to)
		sh.pending[corr] = c
	}
}

// close refuses new asks and fails the pending ones.
func (a *askTable) close() {
	for i := range a.shards {
		sh := &a.shards[i]
		sh.mu.Lock()
		sh.closed = true
		if sh.timer != nil {
			sh.timer.Stop()
		}
		sh.mu.Unlock()
	}
	a.completeIf(refusal(ErrStopped), func(*pendingAsk) bool { return true })
}

// askerPID returns the PID that stands for an ask in protoactor.
func askerPID(corr uint64) *pa.PID {
	return &pa.PID{Address: askAddress, Id: strconv.FormatUint(corr, 36)}
}

// isAsker reports whether pid stands for an ask, of this node or another.
func isAsker(pid *pa.PID) bool {
	return pid != nil && (pid.Address == askAddress || strings.HasPrefix(pid.Id, askPrefix))
}

// resolve is the address resolver for askers.
func (a *askTable) resolve(pid *pa.PID) (pa.Process, bool) {
	if pid.Address != askAddress {
		return nil, false
	}
	return a, true
}

// SendUserMessage receives an answer.
func (a *askTable) SendUserMessage(pid *pa.PID, msg any) { a.handleAnswer(pid, pid.Id, msg) }

func (a *askTable) handleAnswer(to *pa.PID, id string, msg any) {
	_, msg, from := pa.UnwrapEnvelope(msg)
	if a.complete(correlationOf(id), "", msg) || IsRefusal(msg) || isAck(id, msg) {
		return
	}
	a.sys.ServiceHandle().DeadLetter(to, from, msg, ErrNoAsker)
}

// SendSystemMessage handles Watch and Unwatch. An asker terminates when its ask ends.
func (a *askTable) SendSystemMessage(pid *pa.PID, msg any) {
	switch m := msg.(type) {
	case *pa.Watch:
		a.watch(pid, m.Watcher)
	case *pa.Unwatch:
		a.unwatch(pid, m.Watcher)
	}
}

// Stop does nothing: an ask is ended by its answer or its caller.
func (a *askTable) Stop(*pa.PID) {}
