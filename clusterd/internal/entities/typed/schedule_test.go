package typed

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Schedules are stored as text. Later versions of the cron library refuse the first two, and skip Monday in the third.
func TestStoredCronSchedulesKeepTheirMeaning(t *testing.T) {
	sunday := time.Date(2027, 1, 10, 12, 0, 0, 0, time.UTC)
	for spec, want := range map[string]time.Duration{
		"0 24-2 * * *":   12 * time.Hour,
		"0 12 20-0 * *":  10 * 24 * time.Hour,
		"0 12 * * 3-1/2": 24 * time.Hour,
	} {
		next, err := NextTick(&durablepb.Schedule{Cron: spec, Zone: "UTC"}, sunday, sunday)
		if got := next.Sub(sunday); got != want || err != nil {
			t.Errorf("%q: got the next tick in %v and error %v, want %v", spec, got, err, want)
		}
	}
}
