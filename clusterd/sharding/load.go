package sharding

import (
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
)

const (
	loadPeriod      = 10 * time.Second // how often homes report how busy they are
	minReportedLoad = 1000             // messages in a period; a node with fewer does not report
)

// reportLoad tells the machine how many messages came for the slots of each kind
// since the last time, and which slots are pinned.
func (s *service) reportLoad() {
	s.reportPins()
	s.underused.Store(new(s.ensureMachine().Underused(time.Now())))
	for _, u := range s.tokens.TakeUsages() {
		if u.Total >= minReportedLoad {
			s.step(u)
		}
	}
}

func (s *service) reportPins() {
	for _, pins := range s.tokens.Pins() {
		s.step(pins)
	}
}

// findings implements health.Source.
func (s *service) findings() (found []health.Finding) {
	for _, u := range *s.underused.Load() {
		found = append(found, health.Finding{
			Condition: health.Underused,
			Text:      fmt.Sprintf("%s runs few in-memory entities of the kind %s, because a move would empty those of the other nodes", u.Address, u.Kind),
			Remedy:    "embed sharding.Movable in the behavior, or host the kind with PassivateAfter if its entities may restart",
		})
	}
	return found
}

// slotsRefused is called within processReady, which also handles the machine's response.
func (s *service) slotsRefused(in placement.Refused) {
	_ = s.machine.Step(time.Now(), in) // the machine has just released these slots
}
