package sim

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

// Machine is what runs on a simulated node: a core.Core, or a simpler machine in tests of the simulator
// itself. The simulator drives it as the clusterd shell does.
type Machine interface {
	Step(now time.Time, in core.Input) error
	Tick(now time.Time)
	Ready() core.Ready
	Snapshot() engine.Snapshot
	Outline() engine.Snapshot // without members
	InspectViews() membership.Inspection
	Changes() uint64 // counts possible changes in the results of the three methods above; 0 = not counted
	Lease() engine.Lease
	RejoinState() core.RejoinState // after SelfRemoved: what the process remembers in its next incarnation
}

// newCore is the default for Config.New.
func newCore(cfg core.Config) (Machine, error) { return core.New(cfg) }
