package trial

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// Shards is how many shards a trial's cluster has.
const Shards = 64

// register holds a text. A message sets it; the empty message reads it.
type register struct{ text wrapperspb.StringValue }

func (r *register) State() proto.Message { return &r.text }

func (r *register) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if m.Value == "" {
		c.Unchanged()
	} else {
		r.text.Value = m.Value
	}
	c.Reply(wrapperspb.String(r.text.Value))
	return nil
}

// Register is the kind of entities that trials use.
func Register(level durable.Level) durable.Kind[*wrapperspb.StringValue] {
	return durable.Kind[*wrapperspb.StringValue]{
		Name: "register", Level: level,
		New: func(string) durable.Behavior[*wrapperspb.StringValue] { return &register{} },
	}
}

// Plan is what all processes of a trial have in common.
type Plan struct {
	Preset string        // fast or lan
	Level  durable.Level // of the registers
	Pause  time.Duration // of a client between two operations
	// Patience is a client's timeout. It is short when primaries are killed, and long when every
	// request must be answered.
	Patience time.Duration
	Scribes  Scribes
	Seeds    []string
}

// ParseLevel reads the name of a level.
func ParseLevel(name string) (durable.Level, error) {
	for l := durable.Quorum; l <= durable.All; l++ {
		if l.String() == name {
			return l, nil
		}
	}
	return 0, cli.Usagef("level %q: want async, quorum or all", name)
}

func (p Plan) timing() engine.Timing {
	if p.Preset == "lan" {
		return engine.Lan()
	}
	return engine.Fast()
}

// nodeEnv is the environment variable that passes a setup to a node process.
const nodeEnv = "PANDO_TRIAL_NODE"

// setup configures a node process.
type setup struct {
	Plan
	Listen, Dir string
}

// Main makes this process a node of a trial, if that is what it was started for,
// and then never returns. Programs and tests call it first.
func Main() {
	text := os.Getenv(nodeEnv)
	if text == "" {
		return
	}
	var s setup
	if err := errors.Join(json.Unmarshal([]byte(text), &s), runNode(s)); err != nil {
		fmt.Fprintln(os.Stderr, s.Listen, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func runNode(s setup) error {
	signal.Ignore(os.Interrupt) // a terminal sends it to all: the parent says when this one ends
	data, err := datadir.Open(s.Dir)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	ctx = launcher.UntilEOF(ctx, os.Stdin)
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "trial", Listen: s.Listen, Seeds: s.Seeds, Timing: s.timing(),
		Services: s.Scribes.services(durable.Config{Store: data, Shards: Shards}, Register(s.Level), filepath.Dir(s.Dir)),
		Logger:   slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})),
	})
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return node.Close()
	case <-node.Done():
		return node.Err()
	}
}
