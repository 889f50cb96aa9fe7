package meter

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

const (
	exactPerSecond = 1000
	sampleWeight   = 64
)

// Method holds the measurements of one method or message type.
type Method struct {
	Name     string
	kind     *Kind
	sampling atomic.Bool // this second's exact measurements are used up
	_        [64]byte    // every call reads sampling, so it must not share a cache line with mu

	mu         sync.Mutex
	secondEnds time.Duration
	inSecond   int
	total      inspect.Counts
	recent     window[inspect.Counts]
}

// Call is a call in progress.
type Call struct {
	method *Method
	began  time.Duration
	weight uint64
}

// Begin decides whether to measure a call. If so, the caller must call [Call.End].
func (m *Method) Begin() (c Call, measured bool) {
	weight := uint64(1)
	if m.sampling.Load() {
		if rand.Uint64()%sampleWeight != 0 {
			return Call{}, false
		}
		weight = sampleWeight
	}
	return Call{m, m.kind.meter.now(), weight}, true
}

// End records that the entity with this id has finished the call.
func (c Call) End(id string) {
	m := c.method
	now := m.kind.meter.now()
	took := now - c.began
	m.kind.meter.ranking.add(now, entry{method: m, id: id, calls: c.weight, took: took})

	m.mu.Lock()
	defer m.mu.Unlock()
	m.total.Observe(took, c.weight)
	m.recent.advance(now).Observe(took, c.weight)
	if now >= m.secondEnds {
		m.secondEnds, m.inSecond = now+time.Second, 0
	}
	m.inSecond++
	if m.inSecond >= exactPerSecond && !m.sampling.Load() {
		m.sampling.Store(true)
		time.AfterFunc(m.secondEnds-now, func() { m.sampling.Store(false) })
	}
}

// Failed counts a call that has failed, whether or not it was measured.
func (m *Method) Failed() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.total.Failed++
	m.recent.advance(m.kind.meter.now()).Failed++
}

// Rejected counts a call that its handler has declined, whether or not it was measured.
func (m *Method) Rejected() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.total.Rejected++
	m.recent.advance(m.kind.meter.now()).Rejected++
}

// Total returns the counts since the node started.
func (m *Method) Total() inspect.Counts {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.total
}

func (m *Method) recentCounts(now time.Duration) inspect.Counts {
	m.mu.Lock()
	defer m.mu.Unlock()
	sum := *m.recent.advance(now)
	sum.Add(m.recent.previous)
	return sum
}
