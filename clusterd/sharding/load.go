package sharding

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
)

const (
	loadPeriod      = 10 * time.Second // how often homes report how busy they are
	minReportedLoad = 1000             // messages in a period; a node with fewer does not report
)

// reportLoad tells the machine how many messages came for the slots of each kind
// since the last time, and which slots must not move because of that.
func (s *service) reportLoad() {
	for _, pins := range s.tokens.Pins() {
		s.step(pins)
	}
	for _, u := range s.tokens.TakeUsages() {
		if u.Total >= minReportedLoad {
			s.step(u)
		}
	}
}

// slotsRefused is called within processReady, which also handles the machine's response.
func (s *service) slotsRefused(in placement.Refused) {
	_ = s.machine.Step(time.Now(), in) // the machine has just released these slots
}
