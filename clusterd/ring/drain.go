package ring

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

var _ drain.Service = (*service)(nil)

// DrainFor implements drain.Service.
func (s *service) DrainFor(d time.Duration) {
	s.do(func(now time.Time) { s.machine.DrainUntil(now.Add(d)) })
}

// DrainStatus implements drain.Service.
func (s *service) DrainStatus() drain.Status { return *s.drain.Load() }

func (s *service) publishDrain(m replica.Status) {
	st := &drain.Status{Factor: s.cfg.Replicas, Draining: m.Draining, Left: m.Copies + m.Leaving}
	switch {
	case s.givenUp:
		st.Obstacle = "its store is not in use"
	case s.disk.fault() != "":
		st.Obstacle = "its disk is failing"
	}
	s.drain.Store(st)
}
