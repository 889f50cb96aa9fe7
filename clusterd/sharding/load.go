package sharding

import "time"

const (
	loadPeriod      = 10 * time.Second // how often homes report how busy they are
	minReportedLoad = 1000             // messages in a period; a node with fewer does not report
)

// reportLoad tells the machine how many messages came for the slots of each kind
// since the last time.
func (s *service) reportLoad() {
	for _, u := range s.tokens.TakeUsages() {
		if u.Total >= minReportedLoad {
			s.step(u)
		}
	}
}
