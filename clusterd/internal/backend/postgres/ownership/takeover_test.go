package ownership

import (
	"testing"
	"time"
)

func TestTakeover(t *testing.T) {
	// A script has one character per second: . is an unchanged lease, + a renewal, - a counter that has gone
	// back, h a new holder, b a new branch of the node's cluster, x an error, and a space no observation.
	// Only its last second may have an action.
	for _, tt := range []struct {
		name   string
		o      Observation
		script string
		want   Action
	}{
		{"released schema", Observation{}, ".", Form},
		{"live holder", Observation{Holder: "a"}, "....+...+...", Stay},
		{"live holder without hosts", Observation{Holder: "a", Vacant: true}, ".++", Form},
		{"member of a holder without hosts", Observation{Cluster: "a", Quorum: true, Holder: "a", Vacant: true}, ".++++", Stay},
		{"minority beside a majority without hosts", Observation{Cluster: "a", Holder: "a", Vacant: true}, ".++", Abandon},
		{"dead holder", Observation{Holder: "a"}, "..+......", Form},
		{"another node was faster", Observation{Holder: "a"}, "......h.....", Stay},
		{"outage", Observation{Holder: "a"}, ".....x.......", Form},
		{"stalled observer", Observation{Holder: "a"}, "...    .......", Form},
		{"lost renewals", Observation{Holder: "a"}, ".....-......", Form},
		{"minority beside a live majority", Observation{Cluster: "a", Holder: "a"}, ".+++++++++", Stay},
		{"minority of a dead cluster", Observation{Cluster: "a", Holder: "a"}, ".......", Abandon},
		{"joiner of a cluster that has left", Observation{Cluster: "a"}, ".", Abandon},
		{"quorum that was replaced", Observation{Cluster: "a", Quorum: true, Holder: "a"}, ".h+", Abandon},
		{"quorum whose takeover was lost", Observation{Cluster: "a", Quorum: true, Holder: "a"}, ".h-.........", Stay},
		{"quorum on a new branch", Observation{Cluster: "a", Quorum: true, Holder: "a"}, ".b.........", Stay},
	} {
		takeover, o := Takeover{Expiry: 6 * time.Second, Hosts: true}, tt.o
		for second, event := range tt.script {
			switch event {
			case '+':
				o.Counter++
			case '-':
				o.Counter--
			case 'h':
				o.Holder, o.Counter = "other", o.Counter+1
			case 'b':
				o.Cluster, o.Counter = "branch", o.Counter+1
			case 'x':
				takeover.Interrupt()
				continue
			case ' ':
				continue
			}
			want := Stay
			if second == len(tt.script)-1 {
				want = tt.want
			}
			if got := takeover.Observe(time.Unix(int64(second), 0), o); got != want {
				t.Errorf("%s: got action %d after %q, want %d", tt.name, got, tt.script[:second+1], want)
			}
		}
	}
}
