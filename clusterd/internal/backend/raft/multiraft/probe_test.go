package multiraft

import (
	"testing"
	"time"
)

// TestEntriesInFlightAreNotProbed: the answer to a heartbeat says nothing of entries that left after
// it. If those are lost, the next heartbeat finds that out.
func TestEntriesInFlightAreNotProbed(t *testing.T) {
	tr := newTestCluster(t, 2, Config{Shards: 1})
	tr.create(0, 1, 2)
	tr.run(time.Second)
	leader := tr.node(1)
	tr.now = tr.now.Add(leader.m.cfg.Timing.Heartbeat)
	leader.m.Tick(tr.now)
	tr.deliver(2, tr.hold(1)[2])
	echo := tr.hold(2)[1]

	tr.step(1, Propose{ID: 1, Level: Quorum, Data: []byte("a=x")})
	lost := tr.hold(1)[2]
	tr.deliver(1, echo)
	if probes := tr.hold(1)[2]; len(echo) == 0 || len(lost) != 1 || len(probes) != 0 {
		t.Errorf("got %d echoes, %d appends and %d probes; want an echo, one append and no probe", len(echo), len(lost), len(probes))
	}
	tr.run(leader.m.cfg.Timing.Heartbeat)
	if acks := leader.all.Acks; len(acks) != 1 || acks[0].Result != Done {
		t.Errorf("one heartbeat after the loss: got %+v, want the command done", acks)
	}
}
