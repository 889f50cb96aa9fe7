package shards

import (
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
)

// The shows in a small form: what they check, not how fast it is. So nodes wait longer for
// each other than they do elsewhere: a busy machine is not to lose one of them.
func TestScenariosPassTheirChecks(t *testing.T) {
	if testing.Short() {
		t.Skip("starts nodes on loopback")
	}
	patient := engine.Fast()
	patient.Accuse, patient.Pause, patient.LeaseFor, patient.Mend, patient.Leave = 8*time.Second, 5*time.Second, 6*time.Second, time.Minute, time.Minute
	for _, c := range []struct {
		name string
		cfg  config
		want string
	}{
		{"handover", config{show: "handover", n: 2, timing: patient}, "asks that failed or returned an unexpected sum: 0"},
		{"join", config{show: "join", entities: 500, state: 16, timing: patient}, "moved 4096 slots, the least possible is 4096: 1.0000"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var out strings.Builder
			if err := run(t.Context(), c.cfg, &out); err != nil || !strings.Contains(out.String(), c.want) {
				t.Errorf("%v, printed\n%s\nwant %q", err, out.String(), c.want)
			}
		})
	}
	if err := run(t.Context(), config{show: "nothing"}, nil); err == nil {
		t.Error("an unknown show is no error")
	}
}
