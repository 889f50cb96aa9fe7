package workload

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

// job is a credit if it has To, and otherwise one step of a workflow.
type job struct {
	progress
	To string
}

func (job) Kind() string { return "job" }

type riverApp struct {
	database
	client *river.Client[pgx.Tx]
}

func openRiver(ctx context.Context, c Config) (_ app, err error) {
	r := new(riverApp)
	if r.database, err = openDatabase(ctx, c); err != nil {
		return nil, err
	}
	driver := riverpgxv5.New(r.pool)
	migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: logger})
	if err != nil {
		return nil, err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return nil, err
	}
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(r.work))
	r.client, err = river.NewClient(driver, &river.Config{ // the numbers that River's own benchmark uses
		FetchCooldown: 2 * time.Millisecond, FetchPollInterval: 20 * time.Millisecond,
		Queues:  map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 2000}},
		Workers: workers, Logger: logger,
	})
	if err != nil {
		return nil, err
	}
	return r, r.client.Start(ctx)
}

// work completes the job in the transaction that has its effect, so that the effect applies once.
func (r *riverApp) work(ctx context.Context, j *river.Job[job]) (err error) {
	next := j.Args
	if next.To == "" {
		next.Steps++
		if next.Value, err = step(next.Value); err != nil {
			return err
		}
	}
	more := next.To == "" && next.Steps < steps
	err = pgx.BeginFunc(ctx, r.pool, func(tx pgx.Tx) (err error) {
		if next.To != "" {
			_, err = tx.Exec(ctx, changeSQL, next.To, 1)
		} else if more {
			_, err = r.client.InsertTx(ctx, tx, next, nil)
		}
		if err == nil {
			_, err = river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, j)
		}
		return err
	})
	if err == nil && !more {
		finish(next.ID, next.Value)
	}
	return err
}

func (r *riverApp) transfer(ctx context.Context, o op) error {
	return pgx.BeginFunc(ctx, r.pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, changeSQL, o.From, -1)
		if err == nil {
			_, err = r.client.InsertTx(ctx, tx, job{progress{ID: o.ID}, o.To}, nil)
		}
		return err
	})
}

func (r *riverApp) timer(ctx context.Context, o op) error {
	_, err := r.client.Insert(ctx, job{progress{ID: o.ID}, o.To}, &river.InsertOpts{ScheduledAt: o.Due})
	return err
}

func (r *riverApp) flow(ctx context.Context, o op) error {
	_, err := r.client.Insert(ctx, job{ID: o.ID, Value: o.ID}, nil)
	return err
}
