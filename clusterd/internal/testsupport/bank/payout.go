package bank

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// Payout is a workflow, and the state of its entity. The turn that finishes one step starts the next.
type Payout struct {
	ID    string
	Peer  string // the entity that receives its sends, and replies with a send
	Steps []Step
	Done  int // the number of finished steps
}

// Step is a part of a payout.
type Step struct {
	In Work
	// Takes is the duration of a task's attempt, or the delay of a timer. A send ignores it.
	Takes time.Duration
}

// Work is the kind of handler in which a step calls the [Provider].
type Work string

// The kinds of work. During an outage, outcomes and sends are parked, and the others are retried.
const (
	Task        Work = "task"
	LimitedTask Work = "limited task"
	TaskOutcome Work = "outcome"
	Timer       Work = "timer"
	Send        Work = "send"
	LocalTask   Work = "local task" // does not call the provider
)

// AllWork lists the kinds of work that call the provider.
var AllWork = []Work{Task, LimitedTask, TaskOutcome, Timer, Send}

// Permits is how many limited tasks of payouts run at a time in the whole cluster.
const Permits = 2

// RandomSteps returns one to four steps, each of which takes less than longest.
func RandomSteps(rnd *rand.Rand, longest time.Duration) []Step {
	steps := make([]Step, 1+rnd.IntN(4))
	for i := range steps {
		steps[i] = Step{AllWork[rnd.IntN(len(AllWork))], time.Duration(rnd.Int64N(int64(longest)))}
	}
	return steps
}

// JobName is the name of the job that calls the provider once a minute.
const JobName = "fetch-rates"

type payoutTurn = entity.Context[Payout]

var (
	payouts     = entity.Define[Payout]("payout")
	startPayout = entity.NewCommand[Payout](payouts, "start")
	taskStep    = entity.NewTask[Step, none](payouts, "task")
	limitedStep = entity.NewTask[Step, none](payouts, "limited")
	timerStep   = entity.NewCommand[none](payouts, "timer")
	sendStep    = entity.NewCommand[string](payouts, "send")
	replyToSend = entity.NewCommand[none](payouts, "reply")
	stepDone    = entity.NewEvent[int](payouts, "step-done")
	reports     = entity.NewProjection("reports")
)

// Handlers returns the handlers of the payouts, of a projection that reports their steps, and of a job.
func (p *Provider) Handlers() []entity.Handler {
	return []entity.Handler{
		startPayout.Handle(func(c *payoutTurn, payout Payout) error {
			*c.State = payout
			startStep(c)
			return nil
		}),
		taskStep.Handle(p.attempt, p.handleOutcome, entity.AttemptTimeout(time.Hour)),
		limitedStep.Handle(p.attempt, p.handleOutcome, entity.AttemptTimeout(5*time.Minute),
			limitedStep.Limit(Permits, func(string, Step) string { return "all" })),
		timerStep.Handle(func(c *payoutTurn, _ none) error { finishStep(c); return p.call() }),
		sendStep.Handle(func(c *payoutTurn, from string) error { replyToSend.Send(c, from, none{}); return p.call() }),
		replyToSend.Handle(func(c *payoutTurn, _ none) error { finishStep(c); return nil }),
		reports.Handle(entity.OnEvent(stepDone, func(_ *entity.Attempt, r entity.Record[int]) error { return p.report(r.ID, r.Value) })),
		entity.Job(JobName, "* * * * *", "UTC", func(_ *entity.Attempt, planned time.Time) error { return p.fetchRates(planned) }),
	}
}

func (p *Provider) attempt(a *entity.Attempt, step Step) (none, error) {
	if err := sleep(a, step.Takes); err != nil || step.In == TaskOutcome || step.In == LocalTask {
		return none{}, err
	}
	return none{}, p.call()
}

func (p *Provider) handleOutcome(c *payoutTurn, step Step, _ none, err error) error {
	if err != nil {
		p.t.Errorf("a task of payout %s has failed: %v", c.ID, err)
	}
	finishStep(c)
	if step.In == TaskOutcome {
		return p.call()
	}
	return nil
}

func startStep(c *payoutTurn) {
	switch step := c.State.Steps[c.State.Done]; step.In {
	case Task, TaskOutcome, LocalTask:
		taskStep.Start(c, "", step)
	case LimitedTask:
		limitedStep.Start(c, "", step)
	case Timer:
		timerStep.After(c, "step", step.Takes, none{})
	case Send:
		sendStep.Send(c, c.State.Peer, c.ID)
	}
}

func finishStep(c *payoutTurn) {
	c.State.Done++
	stepDone.Emit(c, c.State.Done)
	if c.State.Done < len(c.State.Steps) {
		startStep(c)
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
