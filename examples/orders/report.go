package main

import (
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// Report counts all orders by their status. Its ID is the date on which it was made.
type Report struct{ Orders map[Status]int }

// Reports are kept for 30 days.
var (
	Reports    = entity.Define[Report]("report", entity.ExpireAfter(30*24*time.Hour))
	SaveReport = entity.NewCommand[Report](Reports, "save")
	GetReport  = entity.NewQuery[entity.None, Report](Reports, "get")
)

func reportHandlers() []entity.Handler {
	return []entity.Handler{
		entity.Job("nightly-report", "0 2 * * *", "UTC", makeReport),
		SaveReport.Handle(func(c *entity.Context[Report], r Report) error {
			*c.State = r
			return nil
		}),
		GetReport.Handle(func(r *Report, _ entity.None) (Report, error) {
			if r.Orders == nil {
				return Report{}, ErrNotFound
			}
			return *r, nil
		}),
	}
}

// makeReport runs on one node every night. If it runs again after a crash, it replaces its report.
func makeReport(a *entity.Attempt, planned time.Time) error {
	report := Report{Orders: map[Status]int{}}
	for order, err := range Orders.List(a, a) {
		if err != nil {
			return err
		}
		report.Orders[order.State.Status]++
	}
	return SaveReport.Call(a, a, planned.Format(time.DateOnly), report)
}
