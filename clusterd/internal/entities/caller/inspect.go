package caller

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// Inspect returns the contents of an entity. Failures become notes.
func (c *Caller) Inspect(ctx context.Context, k *typed.Kind, id string) *inspect.Contents {
	contents := c.readContents(ctx, k.Name, id)
	c.addHistory(ctx, contents, k, id)
	c.addHolders(ctx, contents.Tasks)
	return contents
}

func (c *Caller) readContents(ctx context.Context, kind, id string) *inspect.Contents {
	contents := new(inspect.Contents)
	// FromTurn keeps the query from waiting for an overdue timer, whose handler may be stuck.
	outcome := c.Call(ctx, Request{Kind: kind, ID: id, Method: typed.InspectQuery, Query: true, FromTurn: true})
	if outcome.Status != durablepb.Outcome_OK {
		contents.Failf("cannot read the entity: %s", outcome.Text)
	} else if err := json.Unmarshal(outcome.Result, contents); err != nil {
		contents.Failf("cannot read the entity: %v", err)
	}
	return contents
}

// addHolders names the holders of the limits for which tasks wait, as far as they can be read promptly.
func (c *Caller) addHolders(ctx context.Context, tasks []inspect.Task) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	limits := map[string]*inspect.Contents{}
	for i, task := range tasks {
		if task.Limit == "" {
			continue
		}
		if limits[task.Limit] == nil {
			limits[task.Limit] = c.readContents(ctx, typed.LimitKind, task.Limit)
		}
		for _, note := range limits[task.Limit].Notes {
			if strings.HasPrefix(note, typed.HeldBy) {
				tasks[i].Reason += ", " + note
			}
		}
	}
}

func (c *Caller) addHistory(ctx context.Context, to *inspect.Contents, k *typed.Kind, id string) {
	failure := c.History(ctx, id, &durablepb.HistoryRequest{Kind: k.Name, NewestFirst: true}, func(e *durablepb.FeedEntry) bool {
		if len(to.History) == inspect.MaxHistory {
			to.Notef("only the newest %d events are shown", inspect.MaxHistory)
			return false
		}
		to.History = append(to.History, inspect.Event{Number: e.Number, Time: time.Unix(0, e.Time).UTC(), Type: e.Name, Data: k.FormatEvent(e)})
		return true
	})
	if failure != nil {
		to.Failf("cannot read the history: %s", failure.Text)
	}
	slices.Reverse(to.History)
}
