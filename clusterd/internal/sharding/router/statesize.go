package router

import (
	"context"
	"math/rand/v2"
	"time"
)

const (
	// entityOverhead is about how much memory a running entity needs beside its state.
	entityOverhead = 1 << 10

	// The sample of a kind ends at the first of these bounds.
	maxSampledEntities = 1024
	maxSampledBytes    = 16 << 20
	maxSampleTime      = 250 * time.Millisecond
)

// measureSignal is a system message that asks an entity for the size of its state. The channel has room for it.
type measureSignal chan int

// BytesToMove estimates how much memory other nodes need for this node's in-memory entities. It returns 0 if a lack
// of memory would lose no state. r may be nil.
func (r *Router) BytesToMove(ctx context.Context) (total uint64) {
	if !r.RoutesEntities() {
		return 0
	}
	atRisk := false
	for kind, list := range r.tokens.runningMovers() { // order: a sum
		host := r.tokens.kinds[kind]
		atRisk = atRisk || host.losesInCrash()
		total += uint64(len(list)) * uint64(entityOverhead+meanStateSize(ctx, list))
	}
	if !atRisk {
		return 0
	}
	return total
}

// runningMovers returns the entities of the kinds whose states move, by kind.
func (t *Tokens) runningMovers() map[string][]*entity {
	byKind := map[string][]*entity{}
	t.filterSlots(func(s *slot) bool {
		for _, q := range s.queues { // order: the caller shuffles them
			if q.state == running && s.host != nil && s.host.hasMovers.Load() {
				byKind[s.kind] = append(byKind[s.kind], q.entity)
			}
		}
		return false
	})
	return byKind
}

// meanStateSize measures a random sample of entities, one at a time because the node may be short of memory itself.
// It skips those that are busy.
func meanStateSize(ctx context.Context, list []*entity) int {
	ctx, cancel := context.WithTimeout(ctx, maxSampleTime)
	defer cancel()
	rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	sum, n := 0, 0
	for _, e := range list {
		if n == maxSampledEntities || sum >= maxSampledBytes || ctx.Err() != nil {
			break
		}
		reply := make(measureSignal, 1)
		e.Box.PostSystemMessage(reply)
		select {
		case size := <-reply:
			sum, n = sum+size, n+1
		case <-time.After(maxSampleTime / 5):
		}
	}
	return sum / max(n, 1)
}

// stateSize returns the size of the entity's State in a move, or 0 if it has none that can be encoded. Snapshot cannot
// serve here, because a program's own may assume that the behavior has ended. It runs on the entity's goroutine.
func (e *entity) stateSize() (size int) {
	defer func() { _ = recover() }() // a state's own marshaler may panic, which a move would report
	k := e.queue.slot.host
	_, owner := e.runningBehaviors()
	if state := k.StateOf(owner); state != nil {
		data, _ := k.Encode(state)
		size = len(data)
	}
	return size
}
