package entities

import (
	"context"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// handOverTimeout bounds the wait for the commits that record a graceful stop.
const handOverTimeout = time.Second

// Drain prepares a graceful stop, while the node still serves its shards. No attempt of a task begins
// afterwards. It waits until ctx ends for the running attempts, and for the commit of their results.
func (rt *Runtime) Drain(ctx context.Context) {
	if wait.Closed(ctx, rt.attempts.close()) != nil {
		rt.log.Warn("task attempts did not finish before the node stopped, and will be repeated",
			"remedy", "raise LeaveTimeout, and the time that the supervisor allows for a stop")
	}
	ctx, cancel := leavetime.Of(rt.sys).WithTimeout(rt.ctx, handOverTimeout, leavetime.Half)
	defer cancel()
	var commits []<-chan struct{}
	for r := range rt.recoveries {
		commits = append(commits, r.HandOver())
	}
	for _, committed := range commits {
		_ = wait.Closed(ctx, committed) // at worst, the stop counts as one crash
	}
}

// attemptGroup counts the attempts that a graceful stop waits for. It is safe for concurrent use.
type attemptGroup struct {
	mu      sync.Mutex
	running int
	drained chan struct{} // nil until close is called
}

// begin counts an attempt until done is called or its run ends. It returns false after close.
func (g *attemptGroup) begin(run context.Context) (done func(), ok bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.drained != nil {
		return nil, false
	}
	g.running++
	stop := context.AfterFunc(run, g.end)
	return func() {
		if stop() {
			g.end()
		}
	}, true
}

func (g *attemptGroup) end() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running--
	if g.running == 0 && g.drained != nil {
		close(g.drained)
	}
}

// close returns a channel that is closed when all attempts have ended. It is idempotent.
func (g *attemptGroup) close() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.drained == nil {
		g.drained = make(chan struct{})
		if g.running == 0 {
			close(g.drained)
		}
	}
	return g.drained
}

func (g *attemptGroup) isClosed() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.drained != nil
}
