package entities

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestDeadlineContextEnds(t *testing.T) {
	for name, test := range map[string]struct {
		end  func(c *deadlineContext, cancelParent func())
		want error
	}{
		"deadline": {func(*deadlineContext, func()) { time.Sleep(time.Second) }, context.DeadlineExceeded},
		"cancel":   {func(c *deadlineContext, _ func()) { c.cancel() }, context.Canceled},
		"parent":   {func(_ *deadlineContext, cancel func()) { cancel() }, context.Canceled},
	} {
		for _, awaited := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				parent, cancelParent := context.WithCancel(t.Context())
				defer cancelParent()
				c := &deadlineContext{parent: parent, deadline: time.Now().Add(time.Second)}
				if err := c.Err(); err != nil || c.timed != nil {
					t.Fatalf("%s: a new context has the error %v and the timer %v", name, err, c.timed)
				}
				all := []context.Context{c}
				if awaited {
					child, cancel := context.WithCancel(c)
					defer cancel()
					all = append(all, child)
				}
				test.end(c, cancelParent)
				synctest.Wait()
				for _, ctx := range all {
					if err, cause := ctx.Err(), context.Cause(ctx); err != test.want || cause != test.want {
						t.Fatalf("%s, awaited=%v: got %v with the cause %v, want %v", name, awaited, err, cause, test.want)
					}
					<-ctx.Done()
				}
			})
		}
	}
}
