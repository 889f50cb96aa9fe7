package banktest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
)

// This file checks what an operator sees.

// problems returns what pandoctl status lists.
func (r *routine) problems() []adminapi.Problem {
	var overview adminapi.Overview
	r.must(json.Unmarshal(r.get(r.running[0], "/overview"), &overview))
	return overview.Problems
}

// overdueWork returns what pandoctl stuck lists. It asks each node, because a response has only the oldest work.
func (r *routine) overdueWork() (all []inspect.Work) {
	for _, i := range r.running {
		var stacks inspect.Stacks
		r.must(json.Unmarshal(r.get(i, "/stacks?scope=node"), &stacks))
		all = append(all, stacks.Overdue.Oldest...)
	}
	return all
}

func (r *routine) noProblems() error {
	if len(r.problems()) > 0 {
		return fmt.Errorf("a healthy cluster reports %+v, and the overdue work %+v", r.problems(), r.overdueWork())
	}
	return nil
}

func (r *routine) awaitNoProblems() {
	r.T.Helper()
	r.awaitReplicas()
	r.eventually(2*time.Minute, r.noProblems)
}

func (r *routine) checkNothingOverdue() {
	r.T.Helper()
	if hasProblem(r.problems(), health.WorkOverdue) {
		r.fatalf("work is reported too early: %+v", r.overdueWork())
	}
}

func hasProblem(problems []adminapi.Problem, c *health.Condition) bool {
	return slices.ContainsFunc(problems, func(p adminapi.Problem) bool { return p.Code == c.Code })
}

// delaysAreNamed returns an error unless an operator can find all the work that an outage delays.
func (r *routine) delaysAreNamed() error {
	var errs []error
	problems, overdue, parked := r.problems(), r.overdueWork(), r.provider.Parked(r.caller(0))
	for _, c := range []*health.Condition{health.WorkOverdue, health.SendsParked, health.ProjectionStopped} {
		if !hasProblem(problems, c) {
			errs = append(errs, fmt.Errorf("status lacks %s", c.Code))
		}
	}
	if !r.explains(overdue, bank.JobName) {
		errs = append(errs, errors.New("the job is not named"))
	}
	for _, p := range r.provider.Unfinished(r.caller(0)) {
		switch work := p.Steps[p.Done].In; {
		case r.explains(overdue, p.ID), r.explains(overdue, p.Peer):
		case slices.ContainsFunc(parked, func(s entity.ParkedSend) bool { return s.FromID == p.ID }):
		case work == bank.LimitedTask && r.namesFailingHolder(overdue, "payout", p.ID):
		default:
			errs = append(errs, fmt.Errorf("the %s of %s is not named", work, p.ID))
		}
	}
	if len(errs) > 0 {
		return fmt.Errorf("%w\noverdue work: %+v", errors.Join(errs...), overdue)
	}
	return nil
}

// explains reports whether an entity is listed with the provider's error, or with the cap that refuses its work.
func (r *routine) explains(overdue []inspect.Work, id string) bool {
	return slices.ContainsFunc(overdue, func(w inspect.Work) bool {
		return w.ID == id && (strings.Contains(w.Reason, bank.OutageText) || r.refusedByCap(w.Reason))
	})
}

// namesFailingHolder reports whether the lookup of an entity leads to another one whose task is listed.
func (r *routine) namesFailingHolder(overdue []inspect.Work, kind, id string) bool {
	lookup := string(r.get(r.running[0], "/entity?"+url.Values{"kind": {kind}, "id": {id}, "contents": {"true"}}.Encode()))
	return slices.ContainsFunc(overdue, func(w inspect.Work) bool {
		return w.Class == "task" && w.ID != id && strings.Contains(lookup, w.ID)
	})
}

// limitIsNamed looks for the one entry that stands for all tasks that wait for a permit.
func (r *routine) limitIsNamed() error {
	overdue := r.overdueWork()
	for _, w := range overdue {
		if w.Kind == typed.LimitKind && r.namesFailingHolder(overdue, typed.DeclaredName(w.Kind), w.ID) {
			return nil
		}
	}
	return fmt.Errorf("the blocked limit or its holders are not named; overdue work: %+v", overdue)
}
