package trial

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// Turn is one line of such a file.
type Turn struct {
	Term, Address string
	At            time.Time
}

// turnEvery is how often a singleton writes.
const turnEvery = 10 * time.Millisecond

// singletons are the services of a node with registers and two singletons, one of them
// durable. While they run they write to a file that all nodes share, as a job would to a
// database.
func singletons(cfg durable.Config, registers durable.AnyKind, dir string) []clusterd.Service {
	sharded := actor.NewKind("scribe", func(string) actor.Behavior[*wrapperspb.StringValue] {
		return &scribe{path: filepath.Join(dir, "sharded")}
	})
	kept := durable.Kind[*wrapperspb.StringValue]{
		Name: "durable-scribe", Always: []string{"main"},
		New: func(string) durable.Behavior[*wrapperspb.StringValue] {
			return &durableScribe{path: filepath.Join(dir, "durable")}
		},
	}
	return []clusterd.Service{sharding.Singleton(sharded), durable.Host(cfg, registers, kept)}
}

// scribe writes as long as it runs.
type scribe struct{ path string }

func (s *scribe) Started(c *actor.Context[*wrapperspb.StringValue]) error {
	c.Every(turnEvery, wrapperspb.String(""))
	return s.Receive(c, nil)
}

func (s *scribe) Receive(c *actor.Context[*wrapperspb.StringValue], _ *wrapperspb.StringValue) error {
	return write(s.path, sharding.Term(c), c.System().Address())
}

// durableScribe tells itself to go on.
type durableScribe struct{ path string }

func (s *durableScribe) Started(c *durable.Context) error { return s.Receive(c, nil) }

func (s *durableScribe) Receive(c *durable.Context, _ *wrapperspb.StringValue) error {
	self := actor.EntityRef[*wrapperspb.StringValue](c.System(), c.Kind(), c.ID())
	ctx := c.Context()
	time.AfterFunc(turnEvery, func() {
		if ctx.Err() == nil {
			self.Tell(wrapperspb.String(""))
		}
	})
	return write(s.path, sharding.Term(c), c.System().Address())
}

func write(path, term, address string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, term, address, time.Now().UnixNano())
	return errors.Join(err, f.Close())
}

// Turns reads what a singleton has written: "sharded" or "durable".
func (c *Cluster) Turns(which string) (turns []Turn, err error) {
	data, err := os.ReadFile(filepath.Join(c.dir, which))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	for line := range bytes.Lines(data) {
		var t Turn
		var at int64
		if _, err := fmt.Sscan(string(line), &t.Term, &t.Address, &at); err == nil { // else it is being written
			t.At = time.Unix(0, at)
			turns = append(turns, t)
		}
	}
	slices.SortFunc(turns, func(a, b Turn) int { return a.At.Compare(b.At) })
	return turns, nil
}

// NextTurn waits until a singleton writes from another address than one, after a time.
func (c *Cluster) NextTurn(ctx context.Context, which string, after time.Time, not string) (Turn, error) {
	for {
		turns, err := c.Turns(which)
		if err != nil {
			return Turn{}, err
		}
		for _, t := range turns {
			if t.At.After(after) && t.Address != not {
				return t, nil
			}
		}
		select {
		case <-time.After(settlePoll):
		case <-ctx.Done():
			return Turn{}, fmt.Errorf("the %s singleton does not run: %w", which, ctx.Err())
		}
	}
}
