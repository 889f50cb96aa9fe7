package clustertest_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
)

// TestChangeTimingAndDowning follows docs/operations/upgrading.md: two rolls, after which both hold,
// and no node is ever refused.
func TestChangeTimingAndDowning(t *testing.T) {
	cfg := clusterd.Config{Timing: engine.Fast(), Downing: downing.KeepMajority{}}
	clustertest.Run(t, 5, func(int) clusterd.Config { return cfg }, func(k *clustertest.Kit) {
		roll := func() {
			k.T.Helper()
			for i := 1; i <= k.Len(); i++ {
				if err := k.Node(i).Close(); err != nil {
					k.T.Fatal(err)
				}
				k.Restart(i)
				k.Settle()
			}
		}
		cfg.NextTiming, cfg.NextDowning = engine.Lan(), downing.KeepOldest{}
		roll()
		cfg = clusterd.Config{Timing: engine.Lan(), Downing: downing.KeepOldest{}}
		roll()
		if got := k.Node(1).Timing(); got != engine.Lan() {
			k.T.Errorf("after both rolls the timing is %+v, want that of Lan", got)
		}
		k.Split([]int{1, 2}, []int{3, 4, 5}) // the oldest on the smaller side
		k.SettleAmong(1, 2)
	})
}

// In the first roll the leader knows the next strategy, by which the loss of a node leaves no
// quorum. The others have one by the old strategy, and must not stand still behind that leader.
func TestLeaderWithoutAQuorumDuringARoll(t *testing.T) {
	cfg := quietly(func(i int, c *clusterd.Config) {
		if c.Timing = engine.Fast(); i == 1 {
			c.NextDowning = downing.DownAll{}
		}
	})
	clustertest.Run(t, 4, cfg, func(k *clustertest.Kit) {
		k.Settle()
		leader := k.Node(1).Self().Node
		k.Freeze(3)
		time.Sleep(engine.Fast().GiveUp / 2)
		k.Thaw(3)
		if k.Settle(); k.Node(1).Self().Node != leader {
			k.T.Error("a short absence of another node has cost the leader its membership")
		}
		k.Restart(3)
		k.Settle()
	})
}

// The others keep their quorum without the leader, so they would not follow it to a new branch.
func TestLeaderStartsNoRecoveryBesideAQuorumDuringARoll(t *testing.T) {
	cfg := quietly(func(i int, c *clusterd.Config) {
		if c.Timing, c.ReportIslands = engine.Fast(), true; i == 1 {
			c.NextDowning = downing.DownAll{}
		}
	})
	clustertest.Run(t, 5, cfg, func(k *clustertest.Kit) {
		k.Settle()
		k.Kill(3)
		k.Restart(3)
		k.Settle()
		if branch := k.Node(1).View().Branch; branch != 0 {
			k.T.Errorf("node 1 is in branch %d, want 0", branch)
		}
	})
}

// Only the non-voting node has a quorum, so no other leader can take over. Its lease suggests to the restarted
// voter that the cluster needs no recovery.
func TestNoVoterHasAQuorumDuringARoll(t *testing.T) {
	for _, voters := range []int{2, 3} {
		for _, absence := range []time.Duration{time.Second, 3 * engine.Fast().GiveUp} {
			worker := voters + 1
			cfg := quietly(func(i int, c *clusterd.Config) {
				if c.Timing, c.NonVoting = engine.Fast(), i == worker; i < voters {
					c.NextDowning = downing.DownAll{}
				}
			})
			clustertest.Run(t, worker, cfg, func(k *clustertest.Kit) {
				k.Settle()
				survivor := k.Node(worker).Self().Node
				k.Kill(voters)
				time.Sleep(absence)
				k.Restart(voters)
				if k.Settle(); k.Node(worker).Self().Node != survivor {
					k.T.Errorf("with %d voters, an absence of %v has cost the non-voting node its membership", voters, absence)
				}
			})
		}
	}
}
