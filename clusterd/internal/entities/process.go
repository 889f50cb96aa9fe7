package entities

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

// process tells a crash from a move. The membership cannot: a shard gets a new primary well before the
// previous one is removed.
type process struct {
	sys *actor.System
	id  atomic.Uint64
}

func (p *process) init(sys *actor.System) {
	p.sys = sys
	p.renew()
	sys.HandlePrefix(processID, router.ProcessFunc(func(_ string, msg any) {
		if _, _, from := pa.UnwrapEnvelope(msg); from != nil {
			sys.Proto().Root.Send(from, p.self())
		}
	}))
}

// renew makes this a different process.
func (p *process) renew() { p.id.Store(rand.Uint64()) }

func (p *process) self() *durablepb.Process {
	return &durablepb.Process{Address: p.sys.Address(), Id: p.id.Load()}
}

// isAlive reports whether a process still runs.
func (p *process) isAlive(ctx context.Context, other *durablepb.Process) bool {
	if other.Address == p.sys.Address() {
		return other.Id == p.id.Load()
	}
	ref := actor.RefOf[*durablepb.Process](p.sys, pa.NewPID(other.Address, processID))
	reply, err := actor.Ask[*durablepb.Process](ctx, ref.With(other).Within(processTimeout))
	return err == nil && reply.GetId() == other.Id
}
