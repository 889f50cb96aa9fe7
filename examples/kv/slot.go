package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// kindName is the entity kind of the slots.
const kindName = "slot"

// slotIDs returns the entity ids. The id of slot s hashes to s, so CLUSTER SLOTS matches the
// placement of entities. An id is a hash tag, found by search, followed by the slot's number.
func slotIDs() []string {
	ids := make([]string, slots.Count)
	for n, left := 0, slots.Count; left > 0; n++ {
		tag := strconv.FormatInt(int64(n), 36)
		if s := slots.Of(tag); ids[s] == "" {
			ids[s] = "{" + tag + "}" + strconv.Itoa(int(s))
			left--
		}
	}
	return ids
}

// slotOf returns the slot of an entity id.
func slotOf(id string) (uint16, error) {
	_, number, _ := strings.Cut(id, "}")
	n, err := strconv.ParseUint(number, 10, 16)
	if err != nil || n >= slots.Count || slots.Of(id) != uint16(n) {
		return 0, fmt.Errorf("kv: %q is not the id of a slot", id)
	}
	return uint16(n), nil
}

// localSlots tracks the slots that run on this node, for DBSIZE and SCAN. It is safe for concurrent
// use.
type localSlots [slots.Count]atomic.Pointer[slotStats]

// slotStats is the part of a local slot's state that other goroutines may read.
type slotStats struct {
	keys       atomic.Int64
	nextExpiry atomic.Int64 // Unix ms; 0 = never
	// epoch is the shard's epoch for which keys is valid, or 0 before the first count.
	epoch atomic.Uint64
	// migratedAt is when the slot moved to another node with its keys, in Unix ms; 0 if it has not.
	migratedAt atomic.Int64
}

// migratedTTL is how long a node remembers that a slot with keys has left it.
const migratedTTL = 10 * time.Second

// keys is the number of keys of a slot that runs here, else 0.
func (s *localSlots) keys(slot uint16) int64 {
	if stats := s[slot].Load(); stats != nil {
		return stats.keys.Load()
	}
	return 0
}

// mayHave reports whether a slot has keys here, or recently migrated with some.
func (s *localSlots) mayHave(slot uint16) bool {
	stats := s[slot].Load()
	return stats != nil && (stats.keys.Load() > 0 || stats.migratedAt.Load() > 0)
}

// keyCounts lists the slots that have keys, in order.
func (s *localSlots) keyCounts() (list []keyCount) {
	for slot := range uint16(slots.Count) {
		if n := s.keys(slot); n > 0 {
			list = append(list, keyCount{slot: slot, keys: n})
		}
	}
	return list
}

// expired lists the slots that have expired keys. It also drops slots that migrated more than
// migratedTTL ago.
func (s *localSlots) expired(now time.Time) (list []uint16) {
	for slot := range s {
		stats := s[slot].Load()
		if stats == nil {
			continue
		}
		if left := stats.migratedAt.Load(); left != 0 && now.UnixMilli()-left > migratedTTL.Milliseconds() {
			s[slot].CompareAndSwap(stats, nil)
			continue
		}
		if due := stats.nextExpiry.Load(); due != 0 && due <= now.UnixMilli() {
			list = append(list, uint16(slot))
		}
	}
	return list
}

// slot holds the keys of one hash slot and runs commands on them in arrival order. memorySlot and
// durableSlot wrap it as an entity.
//
// The entity is the slot, not the key, so a transaction, a scan, a count and a migration are one
// message each. An idle entity costs the same for a hundred keys as for one, and no external key
// index is needed. In return, commands within a slot never run in parallel, which matters little
// with 16384 slots.
type slot struct {
	number uint16
	local  *localSlots
	stats  *slotStats
	store  *store.Store
	runID  uint64 // keys watched under another run ID count as changed
	clock  slotClock
}

// slotClock gives a slot a time that never goes back. After a node with a fast clock, the slot's
// time may be ahead of the wall clock. It then advances at 15/16 speed, so keys still expire and
// the wall clock catches up.
type slotClock struct {
	wall, time int64 // both clocks when the skew was noticed, Unix ms; 0 = no skew
	ahead      int64 // slot time minus wall time, ms
}

func (c *slotClock) advance(s *store.Store) int64 {
	wall := time.Now().UnixMilli()
	now := s.Advance(wall)
	switch {
	case now == wall:
		*c = slotClock{}
		return now
	case c.wall == 0 || wall < c.wall: // the wall clock was set back, perhaps again
		c.wall, c.time = wall, now
	}
	now = s.Advance(c.time + (wall-c.wall)/16*15)
	c.ahead = now - wall
	return now
}

func newSlot(id string, local *localSlots) (*slot, error) {
	number, err := slotOf(id)
	return &slot{number: number, local: local, stats: new(slotStats), store: store.New(rand.Uint64()), runID: rand.Uint64()}, err
}

// start registers the slot in localSlots; stop unregisters it.
func (s *slot) start() {
	s.local[s.number].Store(s.stats)
	s.clock.advance(s.store)
	s.expire()
}

func (s *slot) stop() {
	if s.stats.keys.Swap(0) == 0 {
		s.local[s.number].CompareAndSwap(s.stats, nil)
		return
	}
	s.stats.nextExpiry.Store(0)
	s.stats.migratedAt.Store(time.Now().UnixMilli())
}

// handle carries out one message. The change is nil if there was none.
func (s *slot) handle(m kvpb.Command) (answer proto.Message, change *kvpb.Change) {
	now := s.clock.advance(s.store)
	switch m := m.(type) {
	case *kvpb.Batch:
		answer, change = s.batch(m, now)
	case *kvpb.Look:
		answer = s.keyVersions(m)
	}
	s.expire()
	return answer, change
}

// batch runs all commands, or none if a watched key has changed.
func (s *slot) batch(m *kvpb.Batch, now int64) (*kvpb.Answers, *kvpb.Change) {
	for _, w := range m.GetWatches() {
		if w.GetRun() != s.runID || w.GetVersion() != s.store.Version(w.GetKey()) {
			return &kvpb.Answers{Aborted: true}, nil
		}
	}
	w := resp.Writer{V3: m.GetResp3(), Limit: int(min(m.GetReplyLimit(), math.MaxInt))}
	ends := make([]uint32, 0, len(m.GetLengths()))
	var change *kvpb.Change
	eachCommand(m.GetWords(), m.GetLengths(), func(words [][]byte) {
		if done := s.store.Do(now, words, &w); done != nil {
			if change == nil {
				change = &kvpb.Change{At: now, Words: make([][]byte, 0, len(m.GetWords())), Lengths: make([]uint32, 0, len(m.GetLengths()))}
			}
			change.Words = append(change.Words, done...)
			change.Lengths = append(change.Lengths, uint32(len(done)))
		}
		ends = append(ends, uint32(len(w.Buf)))
	})
	if w.Full() {
		return &kvpb.Answers{Overflow: true}, change
	}
	return &kvpb.Answers{Replies: w.Buf, Ends: ends}, change
}

// eachCommand splits words into commands by lengths. It stops at a malformed length, and the asker
// then sees that replies are missing.
func eachCommand(words [][]byte, lengths []uint32, f func(words [][]byte)) {
	for _, n := range lengths {
		if n == 0 || int(n) > len(words) {
			return
		}
		f(words[:n])
		words = words[n:]
	}
}

// replay applies a replicated change.
func (s *slot) replay(ch *kvpb.Change) {
	eachCommand(ch.GetWords(), ch.GetLengths(), func(words [][]byte) { s.store.Replay(ch.GetAt(), words) })
}

func (s *slot) keyVersions(m *kvpb.Look) *kvpb.Seen {
	seen := &kvpb.Seen{}
	for _, key := range m.GetKeys() {
		seen.Watches = append(seen.Watches, &kvpb.Watch{Key: key, Run: s.runID, Version: s.store.Version(key)})
	}
	return seen
}

// expireBatch is how many expired keys a slot removes at once. It only affects memory: a key is
// invisible from its deadline on.
const expireBatch = 1000

// expire removes expired keys and updates the slot's stats.
func (s *slot) expire() {
	due := s.store.Expire(expireBatch)
	if due != 0 {
		due -= s.clock.ahead
	}
	s.stats.nextExpiry.Store(due)
	s.stats.keys.Store(int64(s.store.Len()))
}
