package actor

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

const (
	// forwardedTTL is how long an ask is remembered at least, if there is room.
	forwardedTTL = 5 * time.Minute
	// maxForwarded is the capacity of each of the two generations.
	maxForwarded = 1 << 17
)

// forwardedAsks are the asks of other systems that this one has forwarded to a
// third. Only this system knows where they are, so it notifies the asker when that node is
// removed. An ask that is forgotten too early waits for its deadline. An asker that has its
// answer ignores the notice.
type forwardedAsks struct {
	hasDeferred atomic.Bool // [core.trackDeferred] has added an ask

	mu                sync.Mutex
	current, previous map[remoteAsker]askTarget // two generations
	rotatedAt         time.Time                 // when current was made
	capacity          int                       // of current; 0 = maxForwarded
}

// remoteAsker is an asker of another system.
type remoteAsker struct{ address, id string }

// setTarget records which node has an ask now. Nil means that it was answered.
func (f *forwardedAsks) setTarget(asker, to *pa.PID) {
	who := remoteAsker{asker.Address, asker.Id}
	f.mu.Lock()
	defer f.mu.Unlock()
	target := cmp.Or(f.current[who], f.previous[who])
	target.moveTo(to)
	delete(f.previous, who)
	if to == nil {
		delete(f.current, who)
		return
	}
	if now := time.Now(); f.current == nil || len(f.current) == cmp.Or(f.capacity, maxForwarded) || now.Sub(f.rotatedAt) > forwardedTTL {
		f.current, f.previous, f.rotatedAt = map[remoteAsker]askTarget{}, f.current, now
	}
	f.current[who] = target
}

// removeIf forgets the asks for which ends returns true, and returns their askers. ends may modify the target.
func (f *forwardedAsks) removeIf(ends func(*askTarget) bool) (askers []*pa.PID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, all := range []map[remoteAsker]askTarget{f.previous, f.current} {
		for who, at := range all { // order: each by itself
			if ends(&at) {
				delete(all, who)
				askers = append(askers, &pa.PID{Address: who.address, Id: who.id})
			} else {
				all[who] = at
			}
		}
	}
	return askers
}
