package router

import (
	"testing"
	"testing/synctest"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/seedjoin/member"
)

func TestFlushMarkerIsAnsweredAndNotDelivered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 0)
		var answered uint64
		a.sys.Proto().ProcessRegistry.RegisterAddressResolver(func(to *pa.PID) (pa.Process, bool) {
			return ProcessFunc(func(_ string, msg any) { answered = msg.(*shardpb.Flushed).GetTicket() }), to.Address == "old:1" && to.Id == flushedID
		})
		to := a.address(target{kind: "counter", id: "7", hops: 1}, member.Node{Address: a.self, UID: a.sys.UID()})
		a.sys.ServiceHandle().Deliver(to.Id, nil, &shardpb.Flush{Address: "old:1", Ticket: 5})
		synctest.Wait()
		if running, dead := a.Running.Load(), a.sys.DeadLetters(); answered != 5 || running != 0 || dead != (actor.DeadLetterCounts{}) {
			t.Errorf("got ticket %d, %d entities and dead letters %+v; want ticket 5 and nothing else", answered, running, dead)
		}
	})
}
