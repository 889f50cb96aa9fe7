package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// drainInterval is how often a drain is extended and its progress is read.
const drainInterval = time.Second

// drainMember waits until a member's replicas are on other nodes, and then makes it leave.
func drainMember(ctx context.Context, c *call) error {
	stay := c.flags.Bool("no-leave")
	p, err := requestDrain(ctx, c)
	switch {
	case err != nil:
		return err
	case stay && p.NoStore:
		return c.printEffect(adminapi.Effect{DryRun: c.dry, Text: c.args[0] + " has nothing to copy, and hands off its entities when it stops"})
	case stay && c.dry:
		return c.printEffect(adminapi.Effect{DryRun: true, Text: c.args[0] + " copies its replicas to other nodes, and keeps running"})
	case c.dry:
		return c.printEffect(adminapi.Effect{DryRun: true, Text: p.Text})
	}
	if err := awaitDrain(ctx, c, p); err != nil {
		return err
	}
	if stay {
		return c.printEffect(adminapi.Effect{Text: fmt.Sprintf("stop %s within %v, or it takes replicas again", c.args[0], drain.Lifetime)})
	}
	return leave(ctx, c)
}

// requestDrain starts or extends a drain. It fails if some replicas cannot be copied.
func requestDrain(ctx context.Context, c *call) (p drain.Progress, err error) {
	values := c.values("at")
	values.Set("dry-run", strconv.FormatBool(c.dry))
	switch _, err = c.fetchJSON(ctx, http.MethodPost, "/drain", values, &p); {
	case ctx.Err() != nil:
		return p, fmt.Errorf("%w: %s keeps running, and takes replicas again in %v unless you repeat the command", errInterrupted, c.args[0], drain.Lifetime)
	case err == nil && p.Text == "":
		err = c.notAdminError("/drain")
	case err == nil && p.KeepDirectory:
		err = errors.New(p.Text)
	}
	return p, err
}

// awaitDrain prints the progress until the drain is done.
func awaitDrain(ctx context.Context, c *call, last drain.Progress) error {
	fmt.Fprintln(c.errs, sanitize(last.Text))
	for !last.Done {
		select {
		case <-time.After(drainInterval):
		case <-ctx.Done():
		}
		p, err := requestDrain(ctx, c)
		switch {
		case errors.Is(err, errInterrupted):
			return err
		case err != nil:
			return fmt.Errorf("%w; %s is not drained yet: keep its directory, and repeat the command within %v, or it takes replicas again", err, c.args[0], drain.Lifetime)
		case p.Text != last.Text:
			fmt.Fprintln(c.errs, sanitize(p.Text))
		}
		last = p
	}
	return nil
}
