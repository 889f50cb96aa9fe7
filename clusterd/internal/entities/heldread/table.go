package heldread

import (
	"bytes"
	"crypto/sha256"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

const (
	// MaxHold is the longest time for which a read waits for a change. It is short because a caller may
	// notice a crash or a lost message only by the missing reply.
	MaxHold = 4 * time.Second
	// refreshTicks is the number of periods of MaxHold after which reads are evaluated without a change,
	// because guards and queries may depend on the time.
	refreshTicks = int(30 * time.Second / MaxHold)
	// maxEvaluations bounds the concurrent evaluations of one entity.
	maxEvaluations = 64
)

// Digest returns the digest of a result.
func Digest(result []byte) []byte {
	sum := sha256.Sum256(result)
	return sum[:16]
}

// Query is what reads can share.
type Query struct {
	Entity shardstate.Key
	// Key is equal for the queries of an entity that always have the same outcome.
	Key [sha256.Size]byte
	// Evaluate returns a committed outcome that reflects all changes that were reported before the call.
	Evaluate func() *durablepb.Outcome
}

// Read is one caller's request. durablepb.Hold describes Version, Digest and Reserved.
type Read struct {
	Version  uint64
	Digest   []byte
	Reserved bool
	// Reply must not block, or modify its argument.
	Reply func(*durablepb.Reply)
}

// Table holds reads. It is safe for concurrent use, and its methods never wait for an evaluation. The zero
// value is an empty table.
type Table struct {
	mu       sync.Mutex
	entities map[shardstate.Key]*entity
	refusal  *durablepb.Reply // set by Close
}

// Hold adds a read.
func (t *Table) Hold(q Query, r Read) {
	t.mu.Lock()
	refusal := t.refusal
	if refusal == nil {
		e := t.entity(q.Entity)
		e.add(e.group(q), r)
		t.startWorker(e)
	}
	t.mu.Unlock()
	if refusal != nil {
		r.Reply(refusal)
	}
}

// Changed reports that later queries of an entity may have other results.
func (t *Table) Changed(key shardstate.Key) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.entities[key]; e != nil {
		e.changed()
		t.startWorker(e)
	}
}

// Close refuses all current and future reads. Those in an evaluation get their reply when it ends.
func (t *Table) Close(refusal *durablepb.Outcome) {
	reply := &durablepb.Reply{Outcome: refusal}
	var reads []Read
	t.mu.Lock()
	for _, e := range t.entities { // order: readers are independent
		e.timer.Stop()
		reads = append(reads, e.takeAll()...)
	}
	t.entities, t.refusal = nil, reply
	t.mu.Unlock()
	for _, r := range reads {
		r.Reply(reply)
	}
}

// entity finds or adds an entity. The caller holds the lock.
func (t *Table) entity(key shardstate.Key) *entity {
	e := t.entities[key]
	if e == nil {
		if t.entities == nil {
			t.entities = map[shardstate.Key]*entity{}
		}
		e = newEntity(rand.Uint64()>>1 + 1) // versions from other tables, and 0, must not match
		e.timer = time.AfterFunc(MaxHold, func() { t.tick(key, e) })
		t.entities[key] = e
	}
	return e
}

// tick releases the reads of an entity, and forgets the entity if it has none.
func (t *Table) tick(key shardstate.Key, e *entity) {
	t.mu.Lock()
	reads := e.takeAll()
	e.ticks++
	if e.ticks%refreshTicks == 0 {
		e.changed()
	}
	if len(reads)+e.workers == 0 || t.refusal != nil {
		delete(t.entities, key)
	} else {
		e.timer.Reset(MaxHold)
	}
	t.mu.Unlock()
	release(reads)
}

var noResult = &durablepb.Outcome{Status: durablepb.Outcome_OK}

// release tells callers to ask again.
func release(reads []Read) {
	for _, r := range reads {
		r.Reply(&durablepb.Reply{Outcome: noResult, Unchanged: true, Version: r.Version})
	}
}

// startWorker starts at most one worker, which starts the next. The caller holds the lock.
func (t *Table) startWorker(e *entity) {
	if e.hasDue() && e.workers < maxEvaluations {
		e.workers++
		go t.work(e)
	}
}

// work evaluates an entity's queries until none is due.
func (t *Table) work(e *entity) {
	for ev := t.begin(e); ev != nil; ev = t.begin(e) {
		reply := &durablepb.Reply{Outcome: ev.group.query.Evaluate(), Version: ev.version}
		ev.reads = answer(ev.reads, reply)
		release(t.end(e, ev))
	}
}

// begin returns the worker's next evaluation, or nil if the worker must end.
func (t *Table) begin(e *entity) *evaluation {
	t.mu.Lock()
	defer t.mu.Unlock()
	ev := e.begin()
	if ev == nil {
		e.workers--
	}
	t.startWorker(e)
	return ev
}

// end holds the remaining reads of an evaluation again, or returns them if they have waited long enough.
func (t *Table) end(e *entity, ev *evaluation) (expired []Read) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if ev.ticks != e.ticks || t.refusal != nil {
		expired, ev.reads = ev.reads, nil
	}
	e.end(ev)
	return expired
}

// answer sends a reply to the reads for which it is new, and returns the others.
func answer(reads []Read, reply *durablepb.Reply) (unchanged []Read) {
	digest := Digest(reply.Outcome.Result)
	for _, r := range reads {
		if reply.Outcome.Status == durablepb.Outcome_OK && bytes.Equal(r.Digest, digest) {
			r.Version = reply.Version
			unchanged = append(unchanged, r)
		} else {
			r.Reply(reply)
		}
	}
	return unchanged
}
