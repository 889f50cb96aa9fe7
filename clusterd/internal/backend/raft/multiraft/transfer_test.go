package multiraft

import (
	"errors"
	"testing"
	"time"
)

// newGroupOfThree returns a cluster with one shard, whose primary is node 1.
func newGroupOfThree(t *testing.T, timing Timing) *testCluster {
	tr := newTestCluster(t, 3, Config{Shards: 1, Timing: timing})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	return tr
}

// planPrimary gives node 1 a plan that moves the primary of the shard.
func (tr *testCluster) planPrimary(id uint64) {
	tr.step(1, Plan{View: 1, Shards: []Placement{{Members: []uint64{1, 2, 3}, Primary: id}}})
	tr.settle()
}

// wantProposal checks the result of a proposal at node 1.
func (tr *testCluster) wantProposal(when string, want error) {
	tr.t.Helper()
	if err := tr.node(1).m.Step(tr.now, Propose{ID: 1, Level: Quorum, Data: []byte("a=x")}); !errors.Is(err, want) {
		tr.t.Fatalf("proposal %s: got %v, want %v", when, err, want)
	}
	tr.settle()
}

// The member has the whole log, but a transfer to it would pause the shard and end the primary's term.
func TestNoTransferToASilentMember(t *testing.T) {
	tr := newGroupOfThree(t, Timing{})
	tr.drop = cutOff(2)
	tr.run(time.Second)
	tr.planPrimary(2)
	tr.wantProposal("while the planned primary is silent", nil)
	tr.drop = nil
	tr.run(time.Second)
	tr.wantPrimary(0, 2)
}

// The transferee answers heartbeats, but its disk stalls. Immediate retries would refuse all writes meanwhile.
func TestShardServesBetweenAbortedTransfers(t *testing.T) {
	tr := newGroupOfThree(t, Timing{})
	timing := tr.node(1).m.cfg.Timing
	tr.late = []uint64{2}
	tr.wantProposal("before the transfer", nil)
	tr.planPrimary(2)
	tr.wantProposal("during the transfer", ErrMoving)
	tr.run(timing.TransferTimeout + timing.ElectionTimeout/2)
	tr.wantProposal("after the transfer has timed out", nil)
	tr.late = nil
	tr.synced(tr.node(2))
	tr.run(2 * timing.ElectionTimeout)
	tr.wantPrimary(0, 2)
}

func TestTransferWaitsForASlowBarrier(t *testing.T) {
	const barrierTimeout = 2 * time.Second // longer than TransferTimeout
	tr := newGroupOfThree(t, Timing{BarrierTimeout: barrierTimeout})
	tr.planPrimary(2)
	tr.run(barrierTimeout)
	tr.wantPrimary(0, 1)
	tr.step(1, BarrierPassed{})
	tr.settle()
	tr.wantPrimary(0, 2)
}

func TestRefusedBarrierPostponesATransfer(t *testing.T) {
	tr := newGroupOfThree(t, Timing{BarrierTimeout: time.Minute})
	timing := tr.node(1).m.cfg.Timing
	tr.planPrimary(2)
	tr.run(timing.Heartbeat)
	tr.wantProposal("at the barrier", ErrMoving)
	tr.step(1, BarrierRefused{})
	tr.wantProposal("after the refusal", nil)
	tr.run(timing.TransferTimeout + 2*timing.Heartbeat)
	tr.wantPrimary(0, 1)
	tr.step(1, BarrierPassed{})
	tr.settle()
	tr.wantPrimary(0, 2)
}
