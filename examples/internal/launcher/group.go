package launcher

import (
	"context"
	"errors"
	"slices"
	"time"
)

// Watch reports each child that exits. It returns nil when ctx ends, and an error when no child is
// left. [Stop] must follow.
func Watch(ctx context.Context, children []*Child, say Say) error {
	ended := make(chan *Child, len(children))
	for _, c := range children {
		go func() { <-c.done; ended <- c }() // ends with its child, which Stop stops
	}
	for left := len(children) - 1; ; left-- {
		select {
		case <-ctx.Done():
			return nil
		case c := <-ended:
			c.reported = true
			say("%s exited: %s", c.Name, c.exitStatus())
			if left == 0 {
				return errors.New("all nodes that this command started have exited; nodes that were restarted by hand keep running")
			}
			say("the other nodes keep running; to restart it, run in another terminal: %s", c.command())
		}
	}
}

// Stop stops the children one by one in reverse order, so that each can hand off to the rest. It
// kills a child after limit, or when again is closed.
func Stop(again <-chan struct{}, children []*Child, limit time.Duration, say Say) {
	for _, c := range slices.Backward(children) {

		how := c.stop(again, limit)
		if !c.reported {
			say("%s has stopped%s", c.Name, how)
		}
	}
}
