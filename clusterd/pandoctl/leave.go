package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// pollInterval is how often a node that has left is asked whether it has ended.
const pollInterval = 200 * time.Millisecond

// removalTimeout is how long leave waits for the removal of an unreachable member. A cluster with a
// quorum takes about 19 s with the slowest preset.
const removalTimeout = time.Minute

var errNotRemoved = errors.New("it is not responding and has not been removed; run pandoctl status to check for a quorum")

// leave returns once the member is gone, and fails if it did not leave gracefully.
func leave(ctx context.Context, c *call) error {
	command, address := post("/leave", "at"), c.args[0]
	if c.dry {
		return command(ctx, c)
	}
	body, err := c.stream(ctx, http.MethodGet, "/events", nil) // before the command, to miss nothing
	if err != nil {
		return err
	}
	defer body.Close()
	events := newEventReader(body)
	first, _, err := events.next()
	if ctx.Err() != nil {
		return errInterrupted
	}
	if err != nil {
		return err
	}
	before := *cmp.Or(first.Cluster, &adminapi.Cluster{})
	if err := command(ctx, c); err != nil {
		return err
	}
	if err = awaitRemoval(events, before, address, body.cancel); err == nil && before.Node == address {
		c.awaitEnd(ctx, before)
	}
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %s is still leaving", errInterrupted, address)
	}
	return err
}

// awaitRemoval follows the events until the member at an address is removed. stop ends the events.
func awaitRemoval(events eventReader, before adminapi.Cluster, address string, stop context.CancelCauseFunc) error {
	self, id := before.Node == address, memberAt(before, address).UID
	drained := self && (id == "" || len(before.Members) == 1) // there is nobody to hand over to
	missed := time.AfterFunc(removalTimeout, func() { stop(errNotRemoved) })
	defer missed.Stop()
	for reachable := memberAt(before, address).Reachable; ; {
		if reachable {
			missed.Stop()
		}
		e, _, err := events.next()
		about := e.Member != nil && e.Member.Address == address && (id == "" || e.Member.UID == id)
		was := reachable
		if about {
			reachable = e.Member.Reachable
		} else if e.Cluster != nil {
			reachable = memberAt(*e.Cluster, address).Reachable
		}
		if was && !reachable {
			missed.Reset(removalTimeout)
		}
		switch {
		case err != nil:
		case e.Lost && (about || self && e.Type == "SelfRemoved"):
			return fmt.Errorf("%s is stopping, but its leave has lost queued work, messages or a state; its log has the details", address)
		case about && e.Member.Status == "exiting":
			drained = true
		case about && e.Member.Status == "removed", self && e.Type == "SelfRemoved":
			if drained || e.Cause == "left" || e.Cause == "" {
				return nil
			}
			return fmt.Errorf("%s was removed before it finished leaving, cause %s: entities that it had not handed off stop as in a crash", address, e.Cause)
		case e.Type == "SelfRemoved", e.Cluster != nil && memberAt(*e.Cluster, address).UID != id:
			err = &unavailableError{errors.New("the queried node did not see the leave finish")}
		}
		switch {
		case err != nil && drained:
			return nil
		case err != nil:
			return fmt.Errorf("cannot confirm that %s finished its hand-off: %w", address, err)
		}
	}
}

// awaitEnd waits until the contacted node has ended. A new UID means that it has restarted.
func (c *client) awaitEnd(ctx context.Context, before adminapi.Cluster) {
	for {
		var now adminapi.Cluster
		if _, err := c.fetchJSON(ctx, http.MethodGet, "/cluster", nil, &now); err != nil || memberAt(now, now.Node).UID != memberAt(before, before.Node).UID {
			return
		}
		time.Sleep(pollInterval)
	}
}

// memberAt returns the member at an address, the zero one if there is none.
func memberAt(c adminapi.Cluster, address string) adminapi.Member {
	for _, m := range c.Members {
		if m.Address == address {
			return m
		}
	}
	return adminapi.Member{}
}
