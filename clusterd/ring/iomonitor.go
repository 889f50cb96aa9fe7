package ring

import (
	"sync"
	"time"
)

// minIOTimeout is how long a read or write may take before this node's replicas stop serving. On a slow
// disk the timeout grows up to maxIOTimeout, or they would never serve.
const (
	minIOTimeout = time.Second
	maxIOTimeout = 5 * time.Second
)

// ioMonitor decides when the reads or the writes of a store count as down. It is safe for concurrent use.
type ioMonitor struct {
	kind   string           // "a read" or "a write"
	report func(why string) // logs a fault

	mu        sync.Mutex
	startedAt time.Time     // the start of the current operation; zero if there is none
	latency   time.Duration // the duration of the last successful operation
	why       string        // the current fault; "" if there is none
}

// begin records the start of an operation.
func (m *ioMonitor) begin() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.startedAt = time.Now()
}

// succeed records the end of the current operation, and clears the fault.
func (m *ioMonitor) succeed() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.latency, m.startedAt, m.why = time.Since(m.startedAt), time.Time{}, ""
}

// fail records an error of the current operation.
func (m *ioMonitor) fail(err error) {
	m.mu.Lock()
	m.why = err.Error()
	m.mu.Unlock()
	m.report(err.Error())
}

// fault returns why the current operation has failed or timed out, or "" if it has not.
func (m *ioMonitor) fault() string {
	m.mu.Lock()
	timeout := min(max(2*m.latency, minIOTimeout), maxIOTimeout).Round(time.Second)
	timedOut := m.why == "" && !m.startedAt.IsZero() && time.Since(m.startedAt) >= timeout
	if timedOut {
		m.why = m.kind + " has taken more than " + timeout.String()
	}
	why := m.why
	m.mu.Unlock()
	if timedOut {
		m.report(why)
	}
	return why
}
