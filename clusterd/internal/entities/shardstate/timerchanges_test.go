package shardstate

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

func TestStagedTimersEqualImmediateOnes(t *testing.T) {
	names := []string{"a", "b", "c", "a" + SuccessorSuffix}
	rnd := rand.New(rand.NewPCG(1, 0))
	var before *Record
	for turn := range 500 {
		var staged TimerChanges
		want := before
		for range rnd.IntN(6) {
			timer := &durablepb.Timer{Name: names[rnd.IntN(len(names))], Seq: rnd.Uint64N(3)}
			if timer.Seq == 0 && rnd.IntN(2) == 0 {
				staged.RemoveFunc(before, func(name string) bool { return name == timer.Name })
			} else {
				staged.Stage(before, timer)
			}
			want = want.with(&durablepb.Change{Timers: []*durablepb.Timer{timer}})
		}
		after := before.with(&durablepb.Change{Timers: staged.List()})
		var none TimerChanges
		for _, name := range names {
			seen, stored, want := staged.Get(before, name).GetSeq(), none.Get(after, name).GetSeq(), none.Get(want, name).GetSeq()
			if seen != want || stored != want {
				t.Fatalf("turn %d: timer %q is %d in the turn and %d after it, want %d", turn, name, seen, stored, want)
			}
		}
		if got, want := staged.Count(before), none.Count(want); got != want {
			t.Fatalf("turn %d: got %d timers, want %d", turn, got, want)
		}
		before = after
	}
}

func TestTimerLimitAllowsReplacementsAndSuccessors(t *testing.T) {
	var staged TimerChanges
	r := new(Record).with(&durablepb.Change{Timers: []*durablepb.Timer{{Name: "0" + SuccessorSuffix, Seq: 1}}})
	for i := range MaxTimers {
		if !staged.Fits(r, strconv.Itoa(i)) {
			t.Fatalf("timer %d does not fit", i)
		}
		staged.Stage(r, &durablepb.Timer{Name: strconv.Itoa(i), Seq: 1})
	}
	if staged.Fits(r, "new") || !staged.Fits(r, "0") {
		t.Error("at the limit, want only a replacement to fit")
	}
	if staged.Remove(r, "0"); !staged.Fits(r, "new") {
		t.Error("a removed timer still counts")
	}
}
