package actor

import (
	"errors"
	"math"
	"math/rand/v2"
	"time"

	"github.com/cespare/xxhash/v2"
)

// Routing creates the strategy for a router. [RoundRobin], [Random], [Broadcast] and
// [SmallestMailbox] are Routing functions; [ConsistentHash] and [ScatterGather] return one. Each
// router gets its own strategy, so routers never share state.
type Routing[M any] func() Strategy[M]

// Strategy selects the routees that receive a message. Only this package implements it.
type Strategy[M any] interface {
	// pick returns an index, or toAll. It is called on the router's goroutine, with
	// one routee at least.
	pick(m M, among []*routee) int
	validate() error
}

// toAll is what pick returns for all routees.
const toAll = -1

// noValidation is embedded where there is nothing to validate.
type noValidation struct{}

func (noValidation) validate() error { return nil }

// RoundRobin picks the routees in turn.
func RoundRobin[M any]() Strategy[M] { return &roundRobin[M]{} }

type roundRobin[M any] struct {
	noValidation
	next int
}

func (s *roundRobin[M]) pick(_ M, among []*routee) int {
	i := s.next % len(among)
	s.next = i + 1
	return i
}

// Random picks a random routee for each message.
func Random[M any]() Strategy[M] { return random[M]{} }

type random[M any] struct{ noValidation }

func (random[M]) pick(_ M, among []*routee) int { return rand.IntN(len(among)) }

// Broadcast sends each message to all routees. The first reply reaches the caller and the others
// become dead letters; use [ScatterGather] for asks.
func Broadcast[M any]() Strategy[M] { return broadcast[M]{} }

type broadcast[M any] struct{ noValidation }

func (broadcast[M]) pick(M, []*routee) int { return toAll }

// SmallestMailbox picks the routee with the fewest messages, counting the one that it is handling.
// Tied routees take turns. A mailbox of unknown length, such as a remote actor's, counts as the
// fullest.
func SmallestMailbox[M any]() Strategy[M] { return &smallestMailbox[M]{} }

type smallestMailbox[M any] struct {
	noValidation
	next int
}

func (s *smallestMailbox[M]) pick(_ M, among []*routee) int {
	best, least := 0, math.MaxInt
	for i := range among {
		at := (s.next + i) % len(among)
		n := among[at].mailboxLen()
		if i == 0 || n < least {
			best, least = at, n
		}
		if least == 0 {
			break
		}
	}
	s.next = best + 1
	return best
}

// ConsistentHash sends messages with equal keys to the same routee. When one of n routees is added
// or removed, only its 1/n of the keys moves. The choice depends only on the key and the refs, or a
// pool's size, so it is the same after a restart and on other nodes. key must not be nil or retain
// m.
func ConsistentHash[M any](key func(m M) string) Routing[M] {
	return func() Strategy[M] { return consistentHash[M]{key} }
}

// consistentHash hashes by rendezvous: each routee draws a number for the key, and the
// highest wins. Taking one away leaves the order of the others as it was.
type consistentHash[M any] struct{ key func(M) string }

func (s consistentHash[M]) validate() error {
	if s.key == nil {
		return errors.New("actor: ConsistentHash needs a key function")
	}
	return nil
}

func (s consistentHash[M]) pick(m M, among []*routee) int {
	h := xxhash.Sum64String(s.key(m))
	best, top := 0, uint64(0)
	for i, r := range among {
		if score := mix(h ^ r.hash); i == 0 || score > top {
			best, top = i, score
		}
	}
	return best
}

// ScatterGather sends an ask to all routees and returns the first successful reply. If all routees
// fail, the caller receives the first failure. If some fail and the others do not reply within d,
// it receives ErrTimeout. A message that is not an ask is broadcast.
func ScatterGather[M any](d time.Duration) Routing[M] {
	return func() Strategy[M] { return scatterGather[M]{within: d} }
}

type scatterGather[M any] struct{ within time.Duration }

func (scatterGather[M]) pick(M, []*routee) int { return toAll }

// gathers tells the router to collect answers.
func (s scatterGather[M]) gathers() time.Duration { return s.within }

func (s scatterGather[M]) validate() error {
	if s.within <= 0 {
		return errors.New("actor: ScatterGather needs a positive duration")
	}
	return nil
}
