// Package pgimport copies the typed entities of a stopped embedded store into PostgreSQL.
package pgimport

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
)

// Config describes a copy.
type Config struct {
	// Sources are the directories or backups of a cluster's nodes, or one cluster backup.
	Sources []string
	// URL and Schema name the target. An empty schema means the default.
	URL, Schema string
	// Cluster is the name of the cluster that will use the schema.
	Cluster string
	// AcceptLoss allows sources from so few nodes that acknowledged writes may be missing.
	AcceptLoss bool
	// DryRun does everything except the commit.
	DryRun bool
	// Progress, if not nil, is called after each shard.
	Progress func(done, all int)
}

var (
	// ErrInvalid means that a Config is unusable.
	ErrInvalid = errors.New("invalid argument")
	// ErrIncomplete means that the copy needs more sources, or Config.AcceptLoss.
	ErrIncomplete = errors.New("acknowledged writes may be missing")
	// ErrUnknownOutcome means that the target is either complete or unchanged.
	ErrUnknownOutcome = errors.New("the database did not confirm the commit")
)

// Copy copies and verifies all shards in one transaction. It keeps the sources locked, and does not change
// them. After any error but ErrUnknownOutcome the target is unchanged. No error contains the password.
func Copy(ctx context.Context, cfg Config) (Report, error) {
	poolConfig, err := cfg.parse()
	if err != nil {
		return Report{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	var from source
	defer from.close()
	if err := from.open(ctx, cfg.Sources); err != nil {
		return Report{}, err
	}
	if from.Uncertain > 0 && !cfg.AcceptLoss {
		return Report{}, fmt.Errorf("%w: the sources have too few replicas of %d shards", ErrIncomplete, from.Uncertain)
	}
	pool, err := pgxpool.NewWithConfig(ctx, poolConfig)
	if err != nil {
		return Report{}, err
	}
	defer pool.Close()
	to, err := pgstore.BeginImport(ctx, pool, pgstore.Config{Schema: cfg.Schema, Cluster: cfg.Cluster, Shards: from.Count})
	if err != nil {
		return Report{}, err
	}
	defer to.Close()
	report, err := copyShards(ctx, from, to, cfg.Progress)
	if err != nil || cfg.DryRun {
		return report, err
	}
	if err := to.Commit(ctx); err != nil {
		return report, fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
	return report, nil
}

func copyShards(ctx context.Context, from source, to *pgstore.Import, progress func(done, all int)) (Report, error) {
	r := Report{
		Shards: from.Count, UncertainShards: from.Uncertain, AlreadyCopied: to.Repeated,
		MissingOffsets: map[string]int{}, LeftKinds: map[string]int{}, LeftStores: from.others,
	}
	for shard := range from.Count {
		c := shardCopy{to: to, report: &r, shard: shard}
		if err := c.run(ctx, from); err != nil {
			return r, err
		}
		r.setTotals(to.Rows)
		if progress != nil {
			progress(shard+1, from.Count)
		}
	}
	if to.Rows == (pgstore.RowCounts{}) {
		return r, errors.New("the source has no typed entities; kinds of package durable cannot be copied")
	}
	if err := to.RequireProtocol(ctx, from.Protocol); err != nil {
		return r, err
	}
	if err := to.DeleteDiscardedOffsets(ctx); err != nil {
		return r, fmt.Errorf("delete outdated sink offsets: %w", err)
	}
	return r, to.VerifyCounts(ctx)
}

var (
	clusterName = regexp.MustCompile(`^[\w.-]{1,64}$`)
	urlLike     = regexp.MustCompile(`://|password=`)
)

// parse does not quote arguments, which may contain a misplaced password.
func (c Config) parse() (*pgxpool.Config, error) {
	if slices.ContainsFunc(append([]string{c.Schema}, c.Sources...), urlLike.MatchString) {
		return nil, errors.New("a URL was given as a source or a schema")
	}
	if !clusterName.MatchString(c.Cluster) {
		return nil, errors.New("the cluster's name must be 1 to 64 letters, digits, '-', '_' or '.'")
	}
	parsed, err := pgstore.ParseURL(c.URL)
	if err != nil {
		return nil, err
	}
	if parsed.ConnConfig.ConnectTimeout == 0 {
		parsed.ConnConfig.ConnectTimeout = 15 * time.Second
	}
	return parsed, nil
}
