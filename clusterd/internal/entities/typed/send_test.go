package typed

import (
	"testing"
	"testing/synctest"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Of two parked sends with one id, only the first is listed. The clock may give many sends the same time.
func TestSendsParkedAtOneInstantHaveDistinctIDs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ids, turn := map[string]bool{}, Turn{Clock: new(Clock)}
		for range 300_000 { // enough for 32 random bits to repeat
			turn.Effects = Effects{}
			turn.park(nil, nil, nil, new(durablepb.Outcome))
			if ids[turn.ParkedID] {
				t.Fatalf("%s is repeated after %d sends", turn.ParkedID, len(ids))
			}
			ids[turn.ParkedID] = true
		}
	})
}
