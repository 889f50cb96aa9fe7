package typed

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// deletionMark is the name of a timer that is never due. It divides a history that has outlived a deletion, so
// that the next owner of the ID does not see the events of the former one.
const deletionMark = "\x00deleted"

// markDeletion stages the mark, whose number the runtime supplies with [Turn.NumberDeletion].
func (t *Turn) markDeletion() {
	t.MarksDeletion = true
	t.putTimer(deletionMark, expireMethod, time.Unix(0, never), new(durablepb.Invocation))
}

// NumberDeletion completes the change of a turn with MarksDeletion. lastEvent is the shard's highest number
// after the turn.
func (t *Turn) NumberDeletion(lastEvent uint64) {
	t.timer(deletionMark).Data = shardstate.Marshal(&durablepb.Invocation{LastEvent: lastEvent})
}

// HiddenUpTo returns the number up to which the entity's events are hidden from the turn's caller.
func (t *Turn) HiddenUpTo() uint64 {
	if IdentityOf(t.Context) == nil {
		return 0
	}
	in, _ := DecodeInvocation(t.timer(deletionMark).GetData())
	return in.LastEvent
}

// listedTimers returns the entity's timers and tasks as operators see them.
func (t *Turn) listedTimers() []*shardstate.Timer {
	return slices.DeleteFunc(slices.Clone(t.Record.Timers), func(timer *shardstate.Timer) bool { return timer.Name == deletionMark })
}
