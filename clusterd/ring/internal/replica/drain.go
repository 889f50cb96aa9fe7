package replica

import "time"

// DrainUntil asks the leader to move this store's ranges to other stores, and to assign it none until t.
func (m *Machine) DrainUntil(t time.Time) { m.drainUntil, m.progressDue = t, true }

func (m *Machine) draining() bool { return m.now.Before(m.drainUntil) }

// drainingStores returns the members that have asked the leader for a drain, or none if the others are too
// few for all replicas.
func (m *Machine) drainingStores() map[string]bool {
	draining, others := map[string]bool{}, 0
	for _, n := range m.view.Members {
		if m.lead.progress[n.Store].GetDraining() {
			draining[n.Store] = true
		} else if !n.HandsOff {
			others++
		}
	}
	if others < m.cfg.Copies {
		return nil
	}
	return draining
}
