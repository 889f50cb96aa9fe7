package entities

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// taskPool bounds the concurrent attempts of one task type on a node. A waiting task has no goroutine.
type taskPool struct {
	limit int

	mu      sync.Mutex
	workers int
	queue   fifo[*taskRun]
	// advanced is when an attempt last finished its task, or the queue was last empty.
	advanced time.Time
	// lastError is that of the latest attempt.
	lastError string
}

func (p *taskPool) submit(t *taskRun) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.queue) == 0 {
		p.advanced = time.Now()
	}
	p.queue.push(t)
	if p.workers < p.limit {
		p.workers++
		go p.work()
	}
}

func (p *taskPool) work() {
	for t := p.take(); t != nil; t = p.take() {
		t.attempt()
	}
}

// take returns the next task, or nil if the worker is to exit.
func (p *taskPool) take() *taskRun {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.queue) == 0 {
		p.workers--
	}
	return p.queue.pop()
}

// attempted records the outcome of an attempt.
func (p *taskPool) attempted(outcome *durablepb.Outcome) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if endsTask(outcome) {
		p.advanced, p.lastError = time.Now(), ""
	} else {
		p.lastError = outcome.Text
	}
}

// delay describes the queue, or returns nil if no task waits.
func (p *taskPool) delay(now time.Time) *delays.Delay {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.queue, func(t *taskRun) bool { return t.ctx.Err() == nil })
	if i < 0 {
		return nil
	}
	first := p.queue[i]
	d := &delays.Delay{Entity: first.id.entity, Class: delays.Queue}
	w := delays.Wait{Method: first.method.Name, For: p.awaited(), Age: now.Sub(p.advanced), Patience: patienceWith(first.task)}
	if p.lastError != "" {
		w.For += "; the latest attempt failed: " + p.lastError
	}
	d.Wait(w, now)
	return d
}

// explainQueued marks those tasks of an entity that wait in the queue, unless they have a reason already.
func (p *taskPool) explainQueued(entity shardstate.Key, tasks []inspect.Task) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, t := range p.queue {
		if t.id.entity != entity || t.ctx.Err() != nil {
			continue
		}
		name := t.delayKey().Name
		if i := slices.IndexFunc(tasks, func(t inspect.Task) bool { return t.Name == name && t.Status == "running" }); i >= 0 {
			tasks[i].Status, tasks[i].Reason = "waiting", "waiting for "+p.awaited()
		}
	}
}

// awaited is called with the lock held.
func (p *taskPool) awaited() string {
	return fmt.Sprintf("capacity under MaxConcurrent(%d), in a queue of %d", p.limit, len(p.queue))
}

// patienceWith returns how long a queue may stand still behind a healthy attempt of a task.
func patienceWith(task *typed.Task) time.Duration { return wait.Sum(task.AttemptTimeout, time.Minute) }
