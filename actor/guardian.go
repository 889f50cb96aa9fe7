package actor

import (
	"context"
	"fmt"
	"runtime/debug"

	pa "github.com/asynkron/protoactor-go/actor"
)

// guardianID is the id of the parent of all actors without another.
const guardianID = "$guardian"

// guardian is the parent of all actors without another: a process that knows them,
// supervises them, and stops them at the end.
type guardian struct {
	sys  *System
	self *pa.PID

	// children counts the live children. System.cells finds them, so a million of them cost
	// nothing here.
	children waitGroup
}

// stopAll stops all children and waits for them. The system is closed by now, so an actor that
// registers later stops itself.
func (g *guardian) stopAll(ctx context.Context) error {
	for _, c := range g.sys.cells() {
		if c.parent == g.self {
			c.postSystem(stopMessage)
		}
	}
	return g.children.wait(ctx)
}

// SendSystemMessage handles the failures of children, on their goroutines.
func (g *guardian) SendSystemMessage(_ *pa.PID, msg any) {
	if f, ok := msg.(*pa.Failure); ok {
		g.handleFailure(f)
	}
}

func (g *guardian) handleFailure(f *pa.Failure) {
	stopIt := func(err error) {
		g.sys.throttled.Error("actor stopped: no supervisor handled its escalated failure", "actor", g.sys.format(f.Who), "err", err)
		g.sys.publishDirective(f, pa.StopDirective)
		g.sys.sendSystem(f.Who, supervisorStopMessage)
	}
	tryCall(func() { g.sys.supervise(nil, f, stopIt) }, func(r any) {
		stopIt(fmt.Errorf("supervisor panicked: %v\n%s", r, debug.Stack()))
	})
}

// SendUserMessage dead-letters the message: the guardian accepts none.
func (g *guardian) SendUserMessage(pid *pa.PID, msg any) {
	g.sys.ServiceHandle().DeadLetter(pid, nil, msg, ErrNoActor)
}

// Stop does nothing: the guardian ends with its system.
func (g *guardian) Stop(*pa.PID) {}
