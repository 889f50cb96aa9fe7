package entity

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Job returns a handler for [Host] that runs a function on a schedule, on one node of the cluster. The
// schedule and the zone are those of Cron, and planned is the scheduled time.
//
// Each run is a [Task]: it happens at least once, and is retried if it fails. Runs that were missed
// while the cluster was down are merged into one. A run is skipped if the previous one has not finished,
// unless that has been running for five times its AttemptTimeout.
// A new schedule or zone applies after any run that is already due.
// A job that is removed from the program is forgotten a day after its next run was due.
func Job(name, schedule, zone string, run func(a *Attempt, planned time.Time) error, opts ...TaskOption) Handler {
	return Handler{job: &job{name, &durablepb.Schedule{Cron: schedule, Zone: zone}, run, opts}}
}

type job struct {
	name     string
	schedule *durablepb.Schedule
	run      func(*Attempt, time.Time) error
	opts     []TaskOption
}

// Each job is an entity of one built-in kind, with a cron timer that starts a task. The stored names
// are the same for all jobs, so adding or removing a job is not a change of stored types.
var (
	jobs    = Define[None](typed.DeclaredName(typed.JobKind), builtIn)
	jobTick = NewCommand[None](jobs, "tick")
	jobRun  = NewTask[time.Time, None](jobs, "run")
)

// removedJobGrace is how long a tick waits for a node that knows its job, as in a rolling upgrade.
const removedJobGrace = 24 * time.Hour

var errUnknownJob = errors.New("this program has no such job")

// jobTable holds the jobs of one node by name.
type jobTable map[string]*job

func (table jobTable) add(j *job) error {
	_, err := typed.NextTick(j.schedule, time.Now(), time.Now())
	switch {
	case table[j.name] != nil:
		err = errors.New("it is given twice")
	case j.run == nil:
		err = errors.New("its function is nil")
	}
	if err = cmp.Or(checkName(j.name), err, checkTask(jobRun.decl, j.task())); err != nil {
		return fmt.Errorf("job %s: %w", j.name, err)
	}
	table[j.name] = j
	return nil
}

func (j *job) task() *typed.Task {
	run := func(a *Attempt, planned time.Time) (None, error) {
		zone, err := time.LoadLocation(j.schedule.Zone)
		if err != nil {
			return None{}, err
		}
		return None{}, j.run(a, planned.In(zone))
	}
	return taskOf(jobRun.decl, run, append([]TaskOption{AttemptTimeout(time.Hour), GiveUpAfter(time.Hour)}, j.opts...))
}

func (table jobTable) handlers() []Handler {
	run := jobRun.Handle(func(*Attempt, time.Time) (None, error) { return None{}, errUnknownJob }, jobDone)
	run.task.ByID = map[string]*typed.Task{}
	for name, j := range table {
		run.task.ByID[name] = j.task()
	}
	return []Handler{jobTick.Handle(table.tick), run}
}

// schedule sets a job's timer, or replaces it if the schedule has changed.
func (table jobTable) schedule(t *typed.Turn) *durablepb.Outcome {
	t.Repeat("tick", jobTick.decl.name, table[t.ID].schedule, []byte("{}"))
	return typed.OK(nil)
}

func (table jobTable) tick(c *Context[None], _ None) error {
	switch t := c.current().turn; {
	case table[c.ID] == nil && t.Now().Sub(t.Due) < removedJobGrace:
		return errUnknownJob
	case table[c.ID] == nil:
		c.Delete()
	case c.Pending("run"):
		t.System.Log().Warn("job skipped because its previous run has not finished", "job", c.ID)
	default:
		jobRun.Start(c, "run", t.Due.UTC())
	}
	return nil
}

func jobDone(c *Context[None], planned time.Time, _ None, err error) error {
	if err != nil {
		c.current().turn.System.Log().Error("job failed", "job", c.ID, "planned", planned, "error", proclimit.Shorten(err.Error()),
			"remedy", "fix the cause; this run is not repeated, and later runs are not affected")
	}
	return nil
}
