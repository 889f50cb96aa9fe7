package pgimport

import (
	"bytes"
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

const (
	partBytes   = 2 << 20 // about how much of a shard's rows is in memory at a time
	rowOverhead = 256
)

// shardCopy collects the rows of one shard into parts, and imports each part when it is full.
type shardCopy struct {
	to     *pgstore.Import
	report *Report
	shard  int

	part  pgstore.Part
	bytes int
}

func (c *shardCopy) run(ctx context.Context, from source) error {
	p := &c.part
	err := from.Walk(ctx, c.shard, rows.Visitor{
		Resident: func(s *durablepb.Shard) error { return c.copyResident(ctx, s) },
		Entity: func(kind string, e *durablepb.Entity) error {
			if n := len(p.Kinds); n == 0 || p.Kinds[n-1].Name != kind {
				p.Kinds = append(p.Kinds, &durablepb.Kind{Name: kind})
			}
			return collect(ctx, c, &p.Kinds[len(p.Kinds)-1].Entities, e)
		},
		Key:     func(r *durablepb.Receipt) error { return collect(ctx, c, &p.Keys, r) },
		Feed:    func(e *durablepb.FeedEntry) error { return collect(ctx, c, &p.Feed, e) },
		History: func(e *durablepb.FeedEntry) error { return collect(ctx, c, &p.History, e) },
		Item: func(mapID []byte, item *durablepb.Item) error {
			if n := len(p.Maps); n == 0 || !bytes.Equal(p.Maps[n-1].ID, mapID) {
				p.Maps = append(p.Maps, pgstore.MapItems{ID: mapID})
			}
			return collect(ctx, c, &p.Maps[len(p.Maps)-1].Items, item)
		},
	})
	if err != nil {
		return err
	}
	return c.flush(ctx)
}

func (c *shardCopy) copyResident(ctx context.Context, s *durablepb.Shard) error {
	c.report.removeUntyped(s)
	c.report.countResident(s)
	if err := c.to.Shard(ctx, c.shard, s); err != nil {
		return err
	}
	missing, err := c.to.MissingOffsets(ctx, c.shard, s.FeedState)
	for _, name := range missing {
		c.report.MissingOffsets[name]++
	}
	return err
}

// collect appends a row to a list of the current part.
func collect[M proto.Message](ctx context.Context, c *shardCopy, list *[]M, row M) error {
	*list = append(*list, row)
	c.bytes += proto.Size(row) + rowOverhead
	if c.bytes < partBytes {
		return nil
	}
	return c.flush(ctx)
}

func (c *shardCopy) flush(ctx context.Context) error {
	if c.bytes == 0 {
		return nil
	}
	c.report.countTasks(c.part.Kinds)
	err := c.to.Add(ctx, c.shard, c.part)
	c.part, c.bytes = pgstore.Part{}, 0
	return err
}
