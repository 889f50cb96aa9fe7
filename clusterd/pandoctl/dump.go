package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd/internal/inspect"
)

// dumpConcurrency leaves most of a node's admin requests to others.
const dumpConcurrency = 8

// dumpLine is a line in the output of pandoctl dump.
type dumpLine struct {
	Kind string `json:"kind"`
	ID   string `json:"id"`
	inspect.RecordHeader
	Value json.RawMessage `json:"value,omitempty"`
	Bytes []byte          `json:"bytes,omitempty"`
}

// dumper writes the records of one kind.
type dumper struct {
	*call
	kind    string
	written *counter
}

func dumpEntities(ctx context.Context, c *call) error {
	s, err := c.selection()
	if err != nil {
		return err
	}
	d := dumper{c, s.kind, c.newCounter("lines written")}
	if s.id == "" {
		return c.eachPage(ctx, s, func(ids []string) error { return d.writeAll(ctx, ids) })
	}
	if err := d.writeAll(ctx, []string{s.id}); err != nil || d.written.count > 0 {
		return err
	}
	return fmt.Errorf("the kind %q has no stored entity %q", s.kind, s.id)
}

// writeAll writes entities in order. It reads their first pages concurrently, because most have only one.
func (d dumper) writeAll(ctx context.Context, ids []string) error {
	for batch := range slices.Chunk(ids, dumpConcurrency) {
		var reads errgroup.Group
		first := make([]inspect.Dump, len(batch))
		for i, id := range batch {
			reads.Go(func() (err error) {
				first[i], err = d.read(ctx, id, "")
				return err
			})
		}
		if err := reads.Wait(); err != nil {
			return err
		}
		for i, id := range batch {
			if err := d.write(ctx, id, first[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// write writes a page of an entity, and all that follow it.
func (d dumper) write(ctx context.Context, id string, page inspect.Dump) error {
	for {
		var lines []dumpLine
		for _, r := range page.Records {
			lines = append(lines, dumpLine{d.kind, id, r.RecordHeader, json.RawMessage(r.JSON), r.Bytes})
		}
		err := writeJSONLines(d.out, lines)
		d.written.add(len(lines))
		if err != nil || page.Next == "" {
			return err
		}
		if page, err = d.read(ctx, id, page.Next); err != nil {
			return err
		}
	}
}

func (d dumper) read(ctx context.Context, id, after string) (page inspect.Dump, err error) {
	values := url.Values{"kind": {d.kind}, "id": {id}}
	if after != "" {
		values.Set("after", after)
	}
	if _, err = d.fetchJSON(ctx, http.MethodGet, "/dump", values, &page); err == nil && page.Records == nil {
		err = d.notAdminError("/dump")
	}
	return page, err
}
