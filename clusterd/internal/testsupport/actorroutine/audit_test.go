package actorroutine

import (
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
)

// drainTime is longer than a message may wait for its entity, or a node may defer a warning.
const drainTime = 15 * time.Second

// audit compares what happens in the game with what Pando promises. It is safe for concurrent use.
type audit struct {
	faults
	slowCodec atomic.Bool // new notes are slow to encode and decode

	mu         sync.Mutex
	number     int                      // of the latest note or request
	spectators map[string]bool          // the players that have subscribed
	tables     map[string]bool          // the open tables, and whether each has ticked since the load has stopped
	latest     map[stream]int           // the highest number that has arrived
	states     map[string]int64         // the count that each Mover must have
	saved      map[string]savedCount    // by match
	hosts      map[string]*actor.System // of the latest instance of each running entity
	working    map[instance]int         // the number of calls of actor.Go that have not returned

	// The rest describes the current operation.
	exempt     exemptions
	inTransit  map[delivery]time.Time // with the time of sending
	arrived    map[delivery]bool
	overtaken  map[stream][]string  // faults, unless a leave runs out of time
	timers     map[int]pendingTimer // by the number of their notes
	watches    map[string]stream    // by the ref of the guest
	departed   map[stream]bool      // the guests whose last notes have reached their tables
	failedAsks []failedAsk
	handled    map[request]*actor.System // the node of the shop
	dropped    map[request]bool          // a shop was allowed to stop before their callbacks
	delegated  map[request]string        // the address of the delegate
	unreported map[string]int            // by address: discarded matches, less those in warnings
	warnings   []string
}

func newAudit() *audit {
	a := &audit{
		spectators: map[string]bool{}, tables: map[string]bool{},
		latest: map[stream]int{}, states: map[string]int64{},
		saved: map[string]savedCount{}, hosts: map[string]*actor.System{}, working: map[instance]int{},
	}
	a.reset()
	return a
}

// reset begins the next operation, and returns the reports of the previous one.
func (a *audit) reset() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.exempt, a.failedAsks, a.warnings = exemptions{}, nil, nil
	a.inTransit, a.arrived = map[delivery]time.Time{}, map[delivery]bool{}
	a.overtaken, a.timers = map[stream][]string{}, map[int]pendingTimer{}
	a.watches, a.departed = map[string]stream{}, map[stream]bool{}
	a.handled, a.dropped = map[request]*actor.System{}, map[request]bool{}
	a.delegated, a.unreported = map[request]string{}, map[string]int{}
	return a.takeReports()
}

// conclude ends an operation whose load has stopped. It returns a report for each kind of fault.
func (a *audit) conclude() []string {
	a.expectTicks()
	for began := time.Now(); !a.drained() && time.Since(began) < drainTime; {
		time.Sleep(transitTime)
	}
	a.checkLosses()
	a.checkOrder()
	a.checkTimers()
	a.checkWatches()
	a.checkAsks()
	a.checkWarnings()
	return a.reset()
}

func (a *audit) drained() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.unreported, func(_ string, count int) bool { return count == 0 })
	return a.exempt.clusterStop || len(a.inTransit)+len(a.unreported)+len(a.timers)+len(a.watches)+len(a.silentTables()) == 0
}
