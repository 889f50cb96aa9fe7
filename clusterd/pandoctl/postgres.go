package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgimport"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func postgresCommands() []command {
	return []command{{
		name: "copy-to-postgres", args: "SOURCE...", minArgs: 1, maxArgs: math.MaxInt,
		about: "copy the typed entities of a stopped cluster into PostgreSQL; safe to rerun",
		details: "The sources are the directories of all nodes, or one cluster backup. They are not changed. " +
			"The data is written and verified in one transaction, into a schema that has no entities and no running cluster. -dry-run does the same and rolls it back.",
		flags: []cli.Flag{
			&cli.StringFlag{Name: "postgres", DefaultText: "$PANDO_POSTGRES", Usage: "`URL` of the database"},
			&cli.StringFlag{Name: "cluster", Usage: "`name` of the cluster that will use the database, as in clusterd.Config"},
			schemaFlag(),
			acceptLossFlag(),
		},
		run: copyToPostgres,
	}, {
		name:  "postgres-sql",
		about: "print the SQL that creates or migrates the PostgreSQL schema",
		details: "Use it if the database user of the nodes may not change the schema: pipe it into psql as the owner of the tables. " +
			"It can be run repeatedly and while nodes serve, and does not prevent a rollback.",
		flags: []cli.Flag{schemaFlag()},
		run:   printPostgresSQL,
	}}
}

func schemaFlag() cli.Flag {
	return &cli.StringFlag{Name: "schema", Value: "pando", Usage: "`name` of the database schema, as in postgres.Config"}
}

func printPostgresSQL(_ context.Context, c *call) error {
	sql, err := postgres.Config{Schema: c.flags.String("schema")}.SQL()
	switch {
	case err != nil:
		return usagef("%s", err)
	case c.output == "json":
		return c.jsonEncoder().Encode(map[string]string{"sql": sql})
	}
	_, err = fmt.Fprint(c.out, sql)
	return err
}

func copyToPostgres(ctx context.Context, c *call) error {
	cfg := pgimport.Config{
		Sources: c.args, URL: cmp.Or(c.flags.String("postgres"), c.env("PANDO_POSTGRES")),
		Schema: c.flags.String("schema"), Cluster: c.flags.String("cluster"),
		AcceptLoss: c.acceptLoss, DryRun: c.dry, Progress: c.progress("copied and verified"),
	}
	if cfg.URL == "" || cfg.Cluster == "" {
		return usagef("copy-to-postgres needs -cluster NAME, and either -postgres URL or $PANDO_POSTGRES")
	}
	switch report, err := pgimport.Copy(ctx, cfg); {
	case err == nil:
		return c.printCopy(cfg, report)
	case errors.Is(err, pgimport.ErrInvalid):
		return usagef("%s", err)
	case errors.Is(err, pgimport.ErrUnknownOutcome):
		return fmt.Errorf("%w\nrun the command again: it verifies the copy, or repeats it", err)
	case errors.Is(err, pgimport.ErrIncomplete):
		return fmt.Errorf("%w\nnothing was copied: add the directories of the other nodes, or continue with -accept-loss", err)
	case ctx.Err() != nil:
		return errors.New("interrupted; nothing was copied")
	default:
		return fmt.Errorf("%w\nnothing was copied", err)
	}
}

func (c *call) printCopy(cfg pgimport.Config, r pgimport.Report) error {
	state := "is complete"
	if r.AlreadyCopied {
		state = "was already complete"
	}
	e := adminapi.Effect{DryRun: c.dry, Text: fmt.Sprintf("schema %s %s: start the cluster %s with the PostgreSQL backend", cfg.Schema, state, cfg.Cluster)}
	if c.dry {
		e.Text = "copy this data into schema " + cfg.Schema
	}
	if c.output == "json" {
		return c.jsonEncoder().Encode(struct {
			adminapi.Effect
			pgimport.Report
		}{e, r})
	}
	for _, line := range describeCopy(r) {
		fmt.Fprintln(c.out, sanitize(line))
	}
	return c.printEffect(e)
}

func describeCopy(r pgimport.Report) (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	add("verified %d shards:", r.Shards)
	add("  %d states, %d timers, %d tasks, %d sends, %d parked sends", r.States, r.Timers, r.Tasks, r.Sends, r.Parked)
	add("  %d idempotency keys, %d request IDs, %d map items", r.Keys, r.RequestIDs, r.Items)
	add("  %d events in histories, %d records waiting for projections", r.History, r.Feed)
	if len(r.Projections) > 0 {
		add("  projection offsets: %s", strings.Join(r.Projections, ", "))
	}
	for _, kind := range slices.Sorted(maps.Keys(r.LeftKinds)) {
		add("left behind: kind %s of package durable, with %d entities", kind, r.LeftKinds[kind])
	}
	if r.LeftSends > 0 {
		add("left behind: %d undelivered sends of package durable", r.LeftSends)
	}
	for _, name := range r.LeftStores {
		add("left behind: %s", name)
	}
	for _, name := range slices.Sorted(maps.Keys(r.MissingOffsets)) {
		add("warning: this schema lacks the sink offsets of projection %s for %d shards; rebuild it, unless its sink uses another schema or database", name, r.MissingOffsets[name])
	}
	if r.UncertainShards > 0 {
		add("warning: %d shards may lack acknowledged writes", r.UncertainShards)
	}
	return lines
}
