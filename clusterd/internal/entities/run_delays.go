package entities

import (
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file keeps the run's ledger of delays for the work that both executors have.

// timerKey returns the key of a timer or a task, given its stored name.
func timerKey(entity shardstate.Key, name string) delays.Key {
	if task, ok := strings.CutPrefix(name, shardstate.TaskPrefix); ok {
		return delays.Key{Entity: entity, Class: delays.Task, Name: task}
	}
	return delays.Key{Entity: entity, Class: delays.Timer, Name: name}
}

// inboundKey returns the key of the next send from a shard, in the ledger of its receiver.
func inboundKey(to shardstate.Key, from uint32) delays.Key {
	return delays.Key{Entity: to, Class: delays.Send, Name: "from shard " + strconv.Itoa(int(from))}
}

// ageOf returns how long ago a stored time was.
func (rt *Runtime) ageOf(nanos int64) time.Duration {
	return time.Unix(0, rt.caller.Now()).Sub(time.Unix(0, nanos))
}

// timerAge returns how long a timer has been due. One that was set for the zero time has no known age.
func (r *run) timerAge(t *shardstate.Timer) time.Duration {
	if t.Due <= 0 {
		return 0
	}
	return r.rt.ageOf(t.Due)
}

// noteFailedTimer records an attempt of a timer that is repeated after a pause.
func (r *run) noteFailedTimer(t *shardstate.Timer, cause string, pause time.Duration) {
	r.delays.Fail(timerKey(t.Key, t.Name), delays.Failure{Method: t.Msg.Type, Error: cause, Age: r.timerAge(t), Pause: pause}, time.Now())
}

// noteUnhandled records a timer or task that this node will not attempt.
func (r *run) noteUnhandled(t *shardstate.Timer, age time.Duration, cause error) {
	r.delays.Wait(timerKey(t.Key, t.Name), delays.Wait{Method: t.Msg.Type, For: "another program: " + cause.Error(), Age: age}, time.Now())
}

// noteAdmission records, until end is called, that package contain may hold back work of an earlier run.
func noteAdmission(l *delays.Ledger, key delays.Key, inherited contain.WorkID, w delays.Wait) (end func()) {
	if inherited == 0 || l.Has(key) {
		return func() {}
	}
	w.For = "its first attempt on this node, which separates work that may have crashed a process"
	l.Wait(key, w, time.Now())
	return func() { l.Forget(key) }
}

// noteFailedSend records an attempt of a send that its sender will repeat.
func (r *run) noteFailedSend(to shardstate.Key, from uint32, s *durablepb.Send, cause string) {
	r.delays.Fail(inboundKey(to, from), delays.Failure{Method: s.Type, Error: cause, Age: r.rt.ageOf(s.Since)}, time.Now())
}

// forgetDelays forgets the work that an entity's change finishes or replaces. It precedes entity.apply.
func (r *run) forgetDelays(e *entity, ch *durablepb.Change) {
	if r.delays.Empty() {
		return
	}
	for _, t := range ch.Timers {
		r.delays.Forget(timerKey(e.key, t.Name))
	}
	if ch.Delete && e.rec != nil {
		for _, t := range e.rec.Timers {
			r.delays.Forget(timerKey(e.key, t.Name))
		}
	}
	if ch.Taken != nil {
		r.delays.Forget(inboundKey(e.key, ch.Taken.Shard))
	}
}

// acknowledge keeps the sender of a late packet from reporting it, if the entity is working through its sends
// or reports a failure itself. busy means that it is handling a send, or queued for its next turn.
// The answer confirms no send.
func (r *run) acknowledge(e *entity, m *call, d *durablepb.Delivery, busy bool) {
	if m.from == nil || len(d.Sends) == 0 || r.rt.ageOf(d.Sends[0].Since) < outbox.DelayedAfter {
		return
	}
	if busy || time.Since(e.tookAt) < outbox.DelayedAfter || r.delays.Has(inboundKey(e.key, d.Shard)) {
		r.rt.answer(m.from, &durablepb.Confirmed{Kind: e.key.Kind, Id: e.key.ID, Epoch: r.state.Epoch()})
	}
}
