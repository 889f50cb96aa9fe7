package contain

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

type named string

func (n named) HandlerName() string { return string(n) }

func newCall(n *Node, handler named) *Call {
	c := new(Call)
	c.Init(n, handler)
	return c
}

func TestCallReturnsInTimeOrIsAbandoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := NewNode(Config{})
		for _, takes := range []time.Duration{time.Second, time.Minute, time.Hour} {
			c, done, returned := newCall(n, "handler"), make(chan struct{}), false
			time.AfterFunc(takes, func() { returned = c.Returned(true); close(done) })
			awaited := c.Await(done, time.Minute)
			<-done
			if awaited != returned || awaited == c.Abandoned() || takes != time.Minute && awaited != (takes < time.Minute) {
				t.Errorf("after %v: Await is %v, Returned %v and Abandoned %v", takes, awaited, returned, c.Abandoned())
			}
			c.Abandon()
			if got := n.Abandoned(); len(got) > 0 {
				t.Errorf("after %v: got the abandoned calls %v, want none", takes, got)
			}
		}
	})
}

func TestAbandonedCallsAreBoundedPerHandler(t *testing.T) {
	n := NewNode(Config{})
	var last *Call
	for range maxAbandoned {
		last = newCall(n, "hung")
		last.Abandon()
	}
	begin := func(handler named, w Work, want error) {
		t.Helper()
		if err := newCall(n, handler).Begin(t.Context(), w); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	begin("hung", Work{}, ErrHung)
	begin("other", Work{}, nil)
	begin("hung", Work{MaxAbandoned: maxAbandoned + 1}, nil)
	last.Returned(false)
	begin("hung", Work{}, nil)
}

func TestNewWorkDoesNotAllocate(t *testing.T) {
	n, c := NewNode(Config{}), new(Call)
	allocs := testing.AllocsPerRun(100, func() {
		*c = Call{}
		c.Init(n, named("handler"))
		if err := c.Begin(t.Context(), Work{Turn: true}); err != nil {
			t.Fatal(err)
		}
		c.Returned(true)
	})
	if allocs != 0 {
		t.Errorf("got %v allocations, want 0", allocs)
	}
}
