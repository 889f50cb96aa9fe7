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

// Scribes are entities that always run. Each appends to a file that all nodes share, as a job would
// write to a database: see [Cluster.Records].
type Scribes struct {
	IDs     []string
	Durable bool
}

// String returns "durable" or "sharded".
func (s Scribes) String() string {
	if s.Durable {
		return "durable"
	}
	return "sharded"
}

// Record is one line of a scribe's file.
type Record struct {
	Term, Address string
	At            time.Time
}

// recordInterval is the time between two records of all scribes together.
const recordInterval = 10 * time.Millisecond

// services returns the services that host the registers and the scribes, whose files are in dir.
func (s Scribes) services(cfg durable.Config, registers durable.AnyKind, dir string) []clusterd.Service {
	newFile := func(id string) file { return file{pathOf(dir, id), recordInterval * time.Duration(len(s.IDs))} }
	switch {
	case len(s.IDs) == 0:
		return []clusterd.Service{durable.Host(cfg, registers)}
	case s.Durable:
		kind := durable.NewKind("scribe", func(id string) durable.Behavior[*wrapperspb.StringValue] { return &durableScribe{newFile(id)} })
		kind.Always = s.IDs
		return []clusterd.Service{durable.Host(cfg, registers, kind)}
	}
	kind := actor.NewKind("scribe", func(id string) actor.Behavior[*wrapperspb.StringValue] { return &scribe{newFile(id)} })
	return []clusterd.Service{durable.Host(cfg, registers), sharding.Host(kind, sharding.Always(s.IDs...))}
}

// file is where a scribe writes, and how often.
type file struct {
	path  string
	every time.Duration
}

func pathOf(dir, id string) string { return filepath.Join(dir, "scribe-"+id) }

// scribe writes as long as it runs.
type scribe struct{ file }

func (s *scribe) Started(c *actor.Context[*wrapperspb.StringValue]) error {
	c.Every(s.every, wrapperspb.String(""))
	return s.Receive(c, nil)
}

func (s *scribe) Receive(c *actor.Context[*wrapperspb.StringValue], _ *wrapperspb.StringValue) error {
	return write(s.path, sharding.Term(c), c.System().Address())
}

// durableScribe schedules its next write with a message to itself.
type durableScribe struct{ file }

func (s *durableScribe) Started(c *durable.Context) error { return s.Receive(c, nil) }

func (s *durableScribe) Receive(c *durable.Context, _ *wrapperspb.StringValue) error {
	self := actor.EntityRef[*wrapperspb.StringValue](c.System(), c.Kind(), c.ID())
	ctx := c.Context()
	time.AfterFunc(s.every, func() {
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

// Records reads what a scribe has written.
func (c *Cluster) Records(id string) (turns []Record, err error) {
	data, err := os.ReadFile(pathOf(c.dir, id))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	for line := range bytes.Lines(data) {
		var t Record
		var at int64
		if _, err := fmt.Sscan(string(line), &t.Term, &t.Address, &at); err == nil { // else it is being written
			t.At = time.Unix(0, at)
			turns = append(turns, t)
		}
	}
	slices.SortFunc(turns, func(a, b Record) int { return a.At.Compare(b.At) })
	return turns, nil
}

// NextRecord waits for a record that is newer than after and whose address differs from not.
func (c *Cluster) NextRecord(ctx context.Context, id string, after time.Time, not string) (Record, error) {
	for {
		turns, err := c.Records(id)
		if err != nil {
			return Record{}, err
		}
		for _, t := range turns {
			if t.At.After(after) && t.Address != not {
				return t, nil
			}
		}
		select {
		case <-time.After(settlePoll):
		case <-ctx.Done():
			return Record{}, fmt.Errorf("%s is not running: %w", id, ctx.Err())
		}
	}
}
