package typed

import (
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

func TestCronFollowsCrontab(t *testing.T) {
	for spec, want := range map[string]string{
		"0 9 1-7 * */7":   "02-07T09:00 03-07T09:00 04-04T09:00", // a day field that begins with * makes both apply
		"0 9 */10 * MON":  "01-11T09:00 02-01T09:00 03-01T09:00",
		"0 9 1-7 * 0-7/7": "01-17T09:00 01-24T09:00 01-31T09:00 02-01T09:00", // otherwise either does
		"30 */24 * * *":   "01-11T00:30 01-12T00:30",
		"*/60 * * * *":    "01-10T13:00 01-10T14:00",
		"0 0 1 */12 *":    "01-01T00:00",
		"0 12 * * 5-7":    "01-15T12:00 01-16T12:00 01-17T12:00 01-22T12:00",
		"0 12 * * 3-1/2":  "01-13T12:00 01-15T12:00 01-17T12:00 01-20T12:00",
	} {
		tick := time.Date(2027, 1, 10, 12, 0, 0, 0, time.UTC) // a Sunday
		var got []string
		for range strings.FieldsSeq(want) {
			var err error
			if tick, err = NextTick(&durablepb.Schedule{Cron: spec, Zone: "UTC"}, tick, tick); err != nil {
				t.Fatal(err)
			}
			got = append(got, tick.Format("01-02T15:04"))
		}
		if got := strings.Join(got, " "); got != want {
			t.Errorf("%q: got %s, want %s", spec, got, want)
		}
	}
}
