package shardstate

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestOutboxForgetsWhatIsConfirmed: one receiver that takes nothing does not make a shard
// remember the numbers of all that others have confirmed since.
func TestOutboxForgetsWhatIsConfirmed(t *testing.T) {
	o := newOutbox(slots.Count)
	send := func(id string) uint64 {
		o.add(&durablepb.Send{Number: o.sent + 1, Kind: "k", Id: id})
		return o.sent
	}
	var waiting []uint64
	for i := range 10_000 {
		if i%2500 == 0 {
			waiting = append(waiting, send("away"))
		}
		o.confirm(Key{"k", "there"}, send("there"))
	}
	if got := len(o.lows.byShard[0].order) + len(o.lows.confirmed); got > 3*len(waiting) {
		t.Errorf("%d numbers are remembered for %d messages under way", got, len(waiting))
	}
	for _, want := range append(waiting, 0) {
		if got := o.lows.of(Key{"k", "there"}); got != want {
			t.Errorf("the lowest number that is not confirmed: got %d, want %d", got, want)
		}
		o.confirm(Key{"k", "away"}, want)
	}
}
