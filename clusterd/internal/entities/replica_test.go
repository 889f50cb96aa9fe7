package entities

import (
	"context"
	"math"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// wholeReplica is a Replica whose state holds every entity. The real ones import this package.
type wholeReplica struct {
	Store // nil: these tests read no keys, items or names
	state atomic.Pointer[shardstate.State]
}

func newWholeReplica() *wholeReplica {
	r := new(wholeReplica)
	r.state.Store(shardstate.New(0, slots.Count))
	return r
}

func (r *wholeReplica) State() *shardstate.State           { return r.state.Load() }
func (r *wholeReplica) Commit(cmd *durablepb.Command) bool { return r.State().Commit(cmd) }
func (*wholeReplica) Traits() Traits                       { return Traits{Capped: true} }
func (*wholeReplica) CheckWrite(shardstate.Key) error      { return nil }

func (*wholeReplica) LoadEntity(_ shardstate.Key, done func(*durablepb.Entity, error)) {
	done(nil, nil)
}

func (*wholeReplica) NextTimers(context.Context, TimerRange) (TimerPage, error) {
	return TimerPage{End: math.MaxInt64}, nil
}

func (r *wholeReplica) Restart() error {
	state := shardstate.New(0, slots.Count)
	defer r.state.Store(state)
	return state.Restore(shardstate.Marshal(r.State().Freeze().Message()))
}
