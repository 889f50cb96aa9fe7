package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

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
		return c.eachPage(ctx, s, url.Values{"records": {"true"}}, func(page inspect.IDs) error {
			if len(page.Dumps) != len(page.IDs) {
				return c.notAdminError("/list")
			}
			for i, id := range page.IDs {
				if err := d.write(ctx, id, page.Dumps[i]); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := d.write(ctx, s.id, nil); err != nil || d.written.count > 0 {
		return err
	}
	return fmt.Errorf("the kind %q has no stored entity %q", s.kind, s.id)
}

// write writes all records of an entity. page is its first page, or nil if that has yet to be read.
func (d dumper) write(ctx context.Context, id string, page *inspect.Dump) (err error) {
	if page == nil {
		if page, err = d.read(ctx, id, ""); err != nil {
			return err
		}
	}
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

func (d dumper) read(ctx context.Context, id, after string) (*inspect.Dump, error) {
	values := url.Values{"kind": {d.kind}, "id": {id}}
	if after != "" {
		values.Set("after", after)
	}
	page := new(inspect.Dump)
	_, err := d.fetchJSON(ctx, http.MethodGet, "/dump", values, page)
	if err == nil && page.Records == nil {
		err = d.notAdminError("/dump")
	}
	return page, err
}
