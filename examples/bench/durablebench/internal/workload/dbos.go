package workload

import (
	"context"
	"log"
	"time"

	"github.com/dbos-inc/dbos-transact-golang/dbos"
)

// dbosApp starts workflows directly, without a queue. Its counters share the system database's
// pool, so a transaction and its checkpoint are one commit.
type dbosApp struct {
	database
	root   dbos.Context
	source *dbos.DataSource
}

func openDBOS(ctx context.Context, c Config) (_ app, err error) {
	d := new(dbosApp)
	if d.database, err = openDatabase(ctx, c); err != nil {
		return nil, err
	}
	// Without a Conductor key or enterprise features, DBOS connects only to its database.
	d.root, err = dbos.NewContext(ctx, dbos.Config{AppName: "bench", ApplicationVersion: "1", SystemDBPool: d.pool, Logger: logger})
	if err != nil {
		return nil, err
	}
	if d.source, err = dbos.NewDataSource(d.root, d.pool); err != nil {
		return nil, err
	}
	dbos.RegisterWorkflow(d.root, d.credit)
	dbos.RegisterWorkflow(d.root, threeSteps)
	return d, dbos.Launch(d.root)
}

func (d *dbosApp) change(ctx dbos.Context, id string, by int64) (int64, error) {
	return dbos.RunAsTransaction(ctx, d.source, func(ctx context.Context, tx dbos.Tx) (n int64, err error) {
		err = tx.QueryRow(ctx, changeSQL, id, by).Scan(&n)
		return n, err
	})
}

// credit is the workflow of increments, transfers and timers.
func (d *dbosApp) credit(ctx dbos.Context, o op) (_ int64, err error) {
	if o.From != "" {
		_, err = d.change(ctx, o.From, -1)
	} else if !o.Due.IsZero() {
		_, err = dbos.Sleep(ctx, time.Until(o.Due))
	}
	if err != nil {
		return 0, err
	}
	return d.change(ctx, o.To, 1)
}

func threeSteps(ctx dbos.Context, o op) (n int64, err error) {
	n = o.ID
	for i := 0; i < steps && err == nil; i++ {
		n, err = dbos.RunAsStep(ctx, func(context.Context) (int64, error) { return step(n) })
	}
	return n, err
}

func (d *dbosApp) add(_ context.Context, id, key string) (int64, error) {
	var options []dbos.WorkflowOption
	if key != "" {
		options = append(options, dbos.WithWorkflowID(key))
	}
	handle, err := dbos.RunWorkflow(d.root, d.credit, op{To: id}, options...)
	if err != nil {
		return 0, err
	}
	return handle.GetResult()
}

func (d *dbosApp) start(workflow dbos.Workflow[op, int64], o op) error {
	handle, err := dbos.RunWorkflow(d.root, workflow, o)
	if err != nil {
		return err
	}
	go func() {
		value, err := handle.GetResult()
		if err != nil {
			log.Print(err) // the load then fails at its deadline
			return
		}
		finish(o.ID, value)
	}()
	return nil
}

func (d *dbosApp) transfer(_ context.Context, o op) error { return d.start(d.credit, o) }
func (d *dbosApp) timer(_ context.Context, o op) error    { return d.start(d.credit, o) }
func (d *dbosApp) flow(_ context.Context, o op) error     { return d.start(threeSteps, o) }
