package trial

import (
	"sync"
	"time"
)

// stallMeter records how late a ticker wakes a goroutine. That separates the machine's stalls from
// Pando's.
type stallMeter struct {
	quit chan struct{}
	done sync.WaitGroup

	mu   sync.Mutex
	late time.Duration // under mu
}

// stallTick is the period of that ticker.
const stallTick = 5 * time.Millisecond

func startStallMeter() *stallMeter {
	p := &stallMeter{quit: make(chan struct{})}
	p.done.Go(p.run)
	return p
}

func (p *stallMeter) run() {
	timer := time.NewTicker(stallTick)
	defer timer.Stop()
	for last := time.Now(); ; {
		select {
		case <-timer.C:
		case <-p.quit:
			return
		}
		now := time.Now()
		p.mu.Lock()
		p.late = max(p.late, now.Sub(last)-stallTick)
		p.mu.Unlock()
		last = now
	}
}

// take returns the longest delay since the last call.
func (p *stallMeter) take() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	late := p.late
	p.late = 0
	return late
}

func (p *stallMeter) stop() {
	close(p.quit)
	p.done.Wait()
}
