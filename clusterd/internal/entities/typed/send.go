package typed

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// FatalCode marks the outcome of a turn that has not run, because it crashes its process.
const FatalCode = "$fatal"

// Send adds a send to the outbox. If it fails, the failure returns to the sender's method fallback,
// or is parked if that is empty.
func (t *Turn) Send(to *durablepb.Target, request []byte, fallback string) {
	if t.Fail(cmp.Or(CheckText("entity id", to.Id), checkPayload(request))) {
		return
	}
	t.post(to, &durablepb.Invocation{Request: request, Trace: t.Trace, Peer: t.self(cmp.Or(fallback, unhandledMethod))})
}

func (t *Turn) self(method string) *durablepb.Target {
	return &durablepb.Target{Kind: t.Kind.Name, Id: t.ID, Method: method}
}

func (t *Turn) post(to *durablepb.Target, m proto.Message) {
	data := shardstate.Marshal(m)
	t.sendBytes += len(data)
	if t.sendBytes > MaxBytes {
		t.Fail(fmt.Errorf("the sends of one turn exceed %d bytes", MaxBytes))
		return
	}
	t.sends = append(t.sends, &durablepb.Send{Kind: to.GetKind(), Id: to.GetId(), Type: to.GetMethod(), Data: data, Since: t.Now().UnixNano()})
}

// BackdateSends makes the turn's sends appear older by d.
func (t *Turn) BackdateSends(d time.Duration) {
	for _, s := range t.sends {
		s.Since -= int64(d)
	}
}

// Return replaces the effects of a send whose method has failed. The failure returns to the sender.
// If the send was itself a failure or the outcome of a task, it is parked; but see [Dismissed].
//
// A send that has crashed its process returns to be parked, without a fallback. Only in the sender's shard
// can a purge of the sender find it.
func (t *Turn) Return(method string, failure *durablepb.Outcome) {
	t.Effects = Effects{UsesReserve: true}
	sender := t.In.Peer
	if t.In.Outcome != nil || sender == nil {
		t.ForgetTask()
		if failure.Code != Dismissed.Code {
			t.park(t.self(""), t.self(method), t.In, failure)
		}
		return
	}
	back := &durablepb.Invocation{Request: t.In.Request, Trace: t.In.Trace, Peer: t.self(method), Outcome: failure}
	if failure.Code == FatalCode {
		back.Fallback, sender = sender.Method, &durablepb.Target{Kind: sender.Kind, Id: sender.Id, Method: unhandledMethod}
	}
	t.post(sender, back)
}

// parkOriginal handles a returning failure that no fallback handles.
func (t *Turn) parkOriginal() *durablepb.Outcome {
	original := &durablepb.Invocation{Request: t.In.Request, Peer: t.self(cmp.Or(t.In.Fallback, unhandledMethod))}
	t.park(t.self(""), t.In.Peer, original, t.In.Outcome)
	return OK(nil)
}

func (t *Turn) park(from, to *durablepb.Target, in *durablepb.Invocation, failure *durablepb.Outcome) {
	t.Parked = &durablepb.Parked{From: from, To: to, Invocation: in, Error: failure.GetText(), Since: t.Now().UnixNano()}
	t.ParkedID = fmt.Sprintf("%s%016x%016x", shardstate.ParkedPrefix, t.Parked.Since, rand.Uint64())
	t.post(&durablepb.Target{Id: t.ParkedID}, t.Parked)
}

// Unpark removes the parked send whose id is the request. With retry it makes a new send of it.
func (t *Turn) Unpark(retry bool) *durablepb.Outcome {
	key := shardstate.Key{ID: string(t.In.Request)}
	found, _, _ := t.Shard.NextSends(key, 0, 1, 0)
	if !key.IsParked() || len(found) == 0 {
		return Failed(errors.New("the send is no longer parked"))
	}
	t.Unparked, t.UsesReserve = &durablepb.Confirmed{Id: key.ID, Number: found[0].Number}, true
	var parked durablepb.Parked
	switch damaged := proto.Unmarshal(found[0].Data, &parked); {
	case damaged == nil && parked.Invocation.GetParkedTimer() != "":
		in := &durablepb.Invocation{ParkedTimer: parked.Invocation.ParkedTimer, Since: parked.Invocation.Since, Cancelled: !retry}
		t.post(&durablepb.Target{Kind: parked.To.GetKind(), Id: parked.To.GetId(), Method: unparkTimerMethod}, in)
	case retry && !t.Fail(damaged):
		t.post(parked.To, parked.Invocation)
	}
	return OK(nil)
}
