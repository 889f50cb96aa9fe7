package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func safeToStopCommands() []command {
	return []command{{
		name: "safe-to-stop", args: "[ADDRESS]", maxArgs: 1,
		about: "check that the cluster can do without a member (default: the queried node)",
		details: "Exits with 0 if all other members are ready, are not out of memory, and hold an up-to-date majority of all replicas, and otherwise with 1. " +
			"The check reserves nothing, so stop one node at a time.",
		flags: []cli.Flag{&cli.DurationFlag{Name: "wait", Usage: "keep checking for up to this `duration`, such as 5m"}},
		run:   safeToStop,
	}}
}

// safeToStop polls instead of letting the node wait, so that it can show progress.
func safeToStop(ctx context.Context, c *call) error {
	wait := c.flags.Duration("wait")
	switch {
	case wait < 0:
		return usagef("-wait %v: must not be negative", wait)
	case len(c.args) == 0 && len(c.candidates) > 1:
		return usagef("specify the member's ADDRESS when -admin lists several nodes")
	}
	check := query("/safe-to-stop", func(w io.Writer, v confirmedStop) { row(w, "it is safe to stop "+v.Address) }, "member")
	for deadline, shown := time.Now().Add(wait), ""; ; {
		err := check(ctx, c)
		if err == nil || ctx.Err() != nil || errors.As(err, new(*unavailableError)) || !time.Now().Before(deadline) {
			return err
		}
		if err.Error() != shown {
			shown = err.Error()
			fmt.Fprintln(c.errs, "waiting:", sanitize(shown))
		}
		select {
		case <-time.After(min(time.Second, time.Until(deadline))):
		case <-ctx.Done():
			return errInterrupted
		}
	}
}

// confirmedStop decodes only a positive response, since other servers may answer any request with 200.
type confirmedStop struct{ adminapi.StopCheck }

// UnmarshalJSON implements json.Unmarshaler.
func (s *confirmedStop) UnmarshalJSON(text []byte) error {
	if err := json.Unmarshal(text, &s.StopCheck); err != nil || s.Safe {
		return err
	}
	return errors.New("it has no verdict; is it an admin service?")
}
