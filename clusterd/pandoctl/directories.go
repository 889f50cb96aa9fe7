package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// The commands in this file work offline, on the directory of a stopped node.

func relocate(ctx context.Context, c *call) error {
	if c.args[1] == "-" {
		return errStandardOutput
	}
	return c.changeStores("move", "moved", "to "+c.args[1], func() error {
		return datadir.Relocate(ctx, c.args[0], c.args[1])
	})
}

func adopt(_ context.Context, c *call) error {
	if !c.acceptLoss {
		return errors.New("adopting an outdated copy can lose acknowledged writes: if the directory was copied after its node last stopped, and no other copy of it will ever be started, confirm with -accept-loss")
	}
	return c.changeStores("mark", "marked", "as original", func() error { return datadir.Adopt(c.args[0]) })
}

// changeStores calls change unless this is a dry run, and reports the effect on the stores in the
// directory that the first argument names.
func (c *call) changeStores(verb, pastTense, outcome string, change func() error) error {
	stores, err := datadir.List(c.args[0])
	if err != nil {
		return usagef("%s", err)
	}
	if !c.dry {
		verb, err = pastTense, change()
	}
	if errors.Is(err, context.Canceled) {
		return fmt.Errorf("interrupted; run the command again to finish: %w", err)
	}
	if err != nil {
		return err
	}
	return c.printEffect(adminapi.Effect{DryRun: c.dry, Text: verb + " " + strings.Join(stores, ", ") + " " + outcome})
}
