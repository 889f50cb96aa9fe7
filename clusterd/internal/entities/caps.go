package entities

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file describes the turns of both executors to package caps.

// checkCaps returns an error if the shard has no capacity for the change of a typed entity.
func (r *run) checkCaps(e *entity, t *typed.Turn, ch *durablepb.Change) error {
	if len(ch.Timers)+len(ch.Sends) == 0 || t.Parked != nil || t.Unparked != nil { // parking only moves a send
		return nil
	}
	turn := caps.Turn{Origin: t.Origin, Growth: growthOf(e.rec, ch), CleansUp: t.UsesReserve}
	if t.Origin.Source == caps.OwnSend && !slices.ContainsFunc(ch.Sends, runsUserCode) { // index updates and permits
		turn.CleansUp = true
	}
	if !r.traits.Capped || e.key.Kind == typed.LimitKind { // the tasks that wait for a limit may fill the timers
		turn.Growth.Timers = 0
	}
	held := r.uncommitted.Sum()
	held.Sends += r.state.Unconfirmed()
	if turn.Growth.Tasks > 0 || turn.Growth.Timers > 0 {
		held.Tasks += r.state.Usage().Tasks
		held.Timers += r.state.TimerCount()
		held.Finished = r.state.CountSends(r.rt.isTask)
	}
	return r.rt.caps.Check(held, turn)
}

func runsUserCode(s *durablepb.Send) bool {
	return s.Kind != typed.LimitKind && !typed.IsGroupsKind(s.Kind)
}

func (rt *Runtime) isTask(name shardstate.Name) bool {
	k := rt.host.Kinds[name.Kind]
	return k != nil && k.Methods[name.Method] != nil && k.Methods[name.Method].Task != nil
}

// fitsCaps reports whether the shard has capacity for what the message of a behavior adds.
func (c *Context) fitsCaps(growth caps.Counts) bool {
	held := c.uncommitted
	held.Sends += c.run.state.Unconfirmed()
	held.Timers += c.run.state.TimersInMemory()
	return c.run.rt.caps.Check(held, caps.Turn{Origin: c.origin, Growth: growth}) == nil
}

// originOf returns the origin of the turns that handle a packet.
func (r *run) originOf(d *durablepb.Delivery) caps.Origin {
	if int(d.Shard) == r.shard.index {
		return caps.Origin{Source: caps.OwnSend, Backlog: d.Backlog}
	}
	return caps.Origin{Source: caps.ForeignSend, Backlog: d.Backlog}
}

// growthOf returns what a change of a record, which may be nil, adds to its shard.
func growthOf(rec *shardstate.Record, ch *durablepb.Change) caps.Counts {
	growth := caps.Counts{Sends: len(ch.Sends)}
	count := func(name string, due int64, n int) {
		growth.Timers += n
		if strings.HasPrefix(name, shardstate.TaskPrefix) {
			growth.Tasks += n
			if typed.IsFinished(due) {
				growth.Finished += n
			}
		}
	}
	for _, t := range ch.Timers {
		if old, ok := rec.Timer(t.Name); ok {
			count(old.Name, old.Due, -1)
		}
		if t.Seq != 0 {
			count(t.Name, t.Due, 1)
		}
	}
	if ch.Delete && rec != nil {
		for _, old := range rec.Timers {
			count(old.Name, old.Due, -1)
		}
	}
	return growth
}
