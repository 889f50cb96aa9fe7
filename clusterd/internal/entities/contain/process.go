package contain

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

const (
	processID = "$entity.process"
	// processTimeout is the time after which a process that does not answer counts as gone.
	processTimeout = 2 * time.Second
)

// Process tells a crash from a move. The membership cannot: a shard gets a new primary well before the
// previous one is removed.
type Process struct {
	sys *actor.System
	id  atomic.Uint64
}

// NewProcess makes an actor system answer probes. It must be called before the system has traffic.
func NewProcess(sys *actor.System) *Process {
	p := &Process{sys: sys}
	p.Renew()
	sys.ServiceHandle().HandlePrefix(processID, router.ProcessFunc(func(_ string, msg any) {
		if _, _, from := pa.UnwrapEnvelope(msg); from != nil {
			sys.Proto().Root.Send(from, p.Self())
		}
	}))
	return p
}

// Renew makes this a different process.
func (p *Process) Renew() { p.id.Store(rand.Uint64()) }

// Self identifies this process.
func (p *Process) Self() *durablepb.Process {
	return &durablepb.Process{Address: p.sys.Address(), Id: p.id.Load()}
}

// IsAlive reports whether a process still runs.
func (p *Process) IsAlive(ctx context.Context, other *durablepb.Process) bool {
	if other.Address == p.sys.Address() {
		return other.Id == p.id.Load()
	}
	ref := actor.RefOf[*durablepb.Process](p.sys, pa.NewPID(other.Address, processID))
	reply, err := actor.Ask[*durablepb.Process](ctx, ref.With(other).Within(processTimeout))
	return err == nil && reply.GetId() == other.Id
}
