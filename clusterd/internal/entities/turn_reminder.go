package entities

import (
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// The grant of a permit is a send, so it waits for its entity's turn and for earlier sends, while other tasks
// wait for the permit. A reminder is a copy of a committed grant that waits for neither. It is not stored, and
// may be lost. It travels as a send without a number.

func isReminder(d *durablepb.Delivery) bool {
	return len(d.Sends) == 1 && d.Sends[0].Number == 0 && d.Sends[0].Type == typed.GrantMethod
}

// remindLater transmits the reminders of a committed turn, and one for each of its grants that is not
// confirmed promptly. Any goroutine may call it.
func (x *turnExecutor) remindLater(sends []*durablepb.Send) {
	x.posted.after(outbox.MinBackoff, func() {
		for _, s := range sends {
			if s.Type == typed.GrantMethod && (s.Number == 0 || !x.run.outbox.IsConfirmed(s)) {
				x.run.shard.relay.send(shardstate.Key{Kind: s.Kind, ID: s.Id}, &durablepb.Delivery{
					Shard: uint32(x.run.shard.index), Epoch: x.run.state.Epoch(), Sends: []*durablepb.Send{{Type: s.Type, Data: s.Data}},
				})
			}
		}
	})
}

// acceptReminder applies a grant as soon as its entity is loaded, even during another turn.
func (x *turnExecutor) acceptReminder(m *call, d *durablepb.Delivery) {
	x.queue.release(m)
	grant, _ := typed.DecodeInvocation(d.Sends[0].Data) // DecodeGrant refuses an empty one
	r, err := typed.DecodeGrant(grant)
	if err != nil || !x.run.state.InEpoch(d.Epoch) || x.run.log.Busy(Quorum) {
		return
	}
	if task := x.tasks[taskID{m.key(), shardstate.TaskPrefix + r.Name}]; task != nil && task.in.TaskKey == r.TaskKey {
		return // its end releases the permit
	}
	apply := func(a *activation) bool {
		t := x.newTurn(a, grant)
		t.Granted()
		x.commit(a, t, t.Change(), nil) // after a failure, the limit sends another reminder
		return true
	}
	a := x.activate(m.key())
	if !a.loading {
		apply(a)
	} else if len(a.internal) < shardstate.MaxTimers { // loading may fail for a long time
		a.internal.push(internalTurn{instead: apply})
	}
	x.next(a)
}
