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
	// forever is a time-out that does not come.
	forever time.Duration = -1 << 63
)

// A correlation is, from the lowest bit on, the shard and a count of that shard's
// questions, which starts at a random place in each incarnation: an answer that is
// late, even by a whole incarnation, finds another number.
const (
	askShards = 1 << shardBits
	shardBits = 4
	maxCalls  = 1 << 22 // of a shard
	// keepCalls is for how many questions a shard keeps room after a burst.
	keepCalls = 256
	// clockGrain is how exact time-outs are at best. Where a shard has had more than 500
	// questions at a time it is perCall for each, which bounds what searching it costs.
	clockGrain = time.Millisecond
	perCall    = 2 * time.Microsecond
	// longest is what a longer time-out comes to: a century.
	longest = 100 * 365 * 24 * time.Hour
)

// asks is the one process to which all answers go, and the table of questions
// that wait for one.
type asks struct {
	sys    *System
	epoch  time.Time
	shards [askShards]askShard
	wires  sync.Pool // of chan any with room for one
}

type askShard struct {
	mu     sync.Mutex
	calls  map[uint64]call // by correlation
	most   int             // at a time, since the map was made
	count  uint64          // of questions so far
	closed bool

	// One clock serves all time-outs of the shard.
	clock  *time.Timer
	due    time.Duration // when it rings by asks.now, 0 if it is not set
	timing int           // questions that can time out

	watchers *askWatchers // nil until somebody watches an asker
	_        [32]byte     // a cache line apart
}

// call is a question that waits. Whoever takes it out of the table ends it, so it
// ends once.
type call struct {
	to     *pa.PID       // whom was asked; nil if that is in this system
	wire   chan any      // gets the answer
	asking *asking       // gets the answer instead, if set
	until  time.Duration // when time is up by asks.now, 0 = never
}

func newAsks(s *System) *asks {
	a := &asks{sys: s, epoch: time.Now()}
	for i := range a.shards {
		a.shards[i].count = rand.Uint64N(1 << (62 - shardBits))
	}
	return a
}

// now is the time since the epoch. It is cheaper than a time.Time, and never 0.
func (a *asks) now() time.Duration { return time.Since(a.epoch) + 1 }

func (a *asks) shard(corr uint64) *askShard { return &a.shards[corr%askShards] }

// enter adds a question, which ends with ErrTimeout after d, and returns its
// correlation. The error is ErrClosed if the system is closed.
func (a *asks) enter(c call, d time.Duration) (uint64, error) {
	n := rand.Uint64() % askShards
	sh := &a.shards[n]
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.closed {
		return 0, ErrClosed
	}
	if len(sh.calls) >= maxCalls {
		return 0, ErrMailboxFull
	}
	sh.count++
	corr := sh.count<<shardBits | n
	if d != forever {
		now := a.now()
		c.until = now + min(max(d, 0), longest)
		sh.timing++
		sh.ringBy(a, c.until, now)
	}
	if sh.calls == nil {
		sh.calls = make(map[uint64]call)
	}
	sh.calls[corr] = c
	sh.most = max(sh.most, len(sh.calls))
	return corr, nil
}

// take removes a question; whoever gets it must end it.
func (a *asks) take(corr uint64) (call, bool) {
	sh := a.shard(corr)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	c, ok := sh.calls[corr]
	if ok {
		sh.release(corr, c)
	}
	return c, ok
}

// release takes a question out. A table that a burst has blown up goes with its last one.
func (sh *askShard) release(corr uint64, c call) {
	sh.watchers.ended(corr)
	delete(sh.calls, corr)
	if c.until != 0 {
		sh.timing--
	}
	if len(sh.calls) == 0 && sh.most > keepCalls {
		sh.calls, sh.most = nil, 0
	}
}

// complete ends a question with an answer; false means that nobody waits.
func (a *asks) complete(corr uint64, answer any) bool {
	c, ok := a.take(corr)
	if ok {
		c.end(answer)
	}
	return ok
}

func (c *call) end(answer any) {
	if c.asking != nil {
		c.asking.answered(answer)
	} else {
		c.wire <- answer // never blocks: room for one, and one answer
	}
}

// ringBy sees to it that the clock rings in time. It is called under mu.
func (sh *askShard) ringBy(a *asks, t, now time.Duration) {
	wait := max(t-now, clockGrain, time.Duration(sh.most)*perCall)
	if sh.due != 0 && now+wait >= sh.due { // never later: short time-outs would put it off for ever
		return
	}
	sh.due = now + wait
	if sh.clock == nil {
		sh.clock = time.AfterFunc(wait, func() { sh.ring(a) })
	} else {
		sh.clock.Reset(wait)
	}
}

// ring ends what has waited too long, and sets the clock for the next.
func (sh *askShard) ring(a *asks) {
	ended := sh.overdue(a)
	for i := range ended {
		ended[i].end(refusal(ErrTimeout))
	}
}

func (sh *askShard) overdue(a *asks) (ended []call) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.due = 0
	if sh.timing == 0 {
		return nil
	}
	now, next := a.now(), time.Duration(0)
	for corr, c := range sh.calls { // order: chance has spread them over the shards, too
		switch {
		case c.until == 0:
		case c.until <= now:
			sh.release(corr, c)
			ended = append(ended, c)
		case next == 0 || c.until < next:
			next = c.until
		}
	}
	if next != 0 {
		sh.ringBy(a, next, now)
	}
	return ended
}

// sift shows each question to ends, which may change it, and gives the answer to those for
// which that is true.
func (a *asks) sift(answer any, ends func(*call) bool) {
	for i := range a.shards {
		for _, c := range a.shards[i].sift(ends) {
			c.end(answer)
		}
	}
}

func (sh *askShard) sift(ends func(*call) bool) (ended []call) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for corr, c := range sh.calls { // order: as in overdue
		if ends(&c) {
			sh.release(corr, c)
			ended = append(ended, c)
		} else {
			sh.calls[corr] = c
		}
	}
	return ended
}

// pass notes who has a question now.
func (a *asks) pass(corr uint64, to *pa.PID) {
	sh := a.shard(corr)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if c, waits := sh.calls[corr]; waits {
		c.to = to
		sh.calls[corr] = c
	}
}

// close refuses new questions, and ends those that wait.
func (a *asks) close() {
	for i := range a.shards {
		sh := &a.shards[i]
		sh.mu.Lock()
		if sh.closed = true; sh.clock != nil {
			sh.clock.Stop()
		}
		sh.mu.Unlock()
	}
	a.sift(refusal(ErrStopped), func(*call) bool { return true })
}

// askerPID is how an asker looks in protoactor's terms.
func askerPID(corr uint64) *pa.PID {
	return &pa.PID{Address: askAddress, Id: strconv.FormatUint(corr, 36)}
}

// isAsker tells the PID of an asker, here or on another node.
func isAsker(pid *pa.PID) bool {
	return pid != nil && (pid.Address == askAddress || strings.HasPrefix(pid.Id, askPrefix))
}

// resolve is the address resolver for askers.
func (a *asks) resolve(pid *pa.PID) (pa.Process, bool) {
	if pid.Address != askAddress {
		return nil, false
	}
	return a, true
}

// SendUserMessage receives an answer.
func (a *asks) SendUserMessage(pid *pa.PID, msg any) { a.answer(pid, pid.Id, msg) }

func (a *asks) answer(to *pa.PID, id string, msg any) {
	_, msg, from := pa.UnwrapEnvelope(msg)
	if a.complete(corrOf(id), msg) || IsRefusal(msg) || isAck(id, msg) {
		return
	}
	a.sys.DeadLetter(to, from, msg, ErrNoAsker)
}

// SendSystemMessage hears who wants to know of an asker's end: the question's.
func (a *asks) SendSystemMessage(pid *pa.PID, msg any) {
	switch m := msg.(type) {
	case *pa.Watch:
		a.watch(pid, m.Watcher)
	case *pa.Unwatch:
		a.unwatch(pid, m.Watcher)
	}
}

// Stop does nothing: a question ends by its answer or its asker.
func (a *asks) Stop(*pa.PID) {}
