package heldread

import (
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// counter is an entity with a table. Its queries return a third of its value, so not every change matters.
type counter struct {
	Table
	t              *testing.T
	value, running atomic.Int64
}

func (c *counter) query(n int, delay time.Duration) Query {
	return Query{Key: [32]byte{byte(n), byte(n >> 8)}, Evaluate: func() *durablepb.Outcome {
		if running := c.running.Add(1); running > maxEvaluations {
			c.t.Errorf("%d evaluations are running", running)
		}
		defer c.running.Add(-1)
		result := strconv.AppendInt(nil, c.value.Load()/3, 10)
		time.Sleep(delay)
		return &durablepb.Outcome{Status: durablepb.Outcome_OK, Result: result}
	}}
}

func (c *counter) ask(q Query, r Read) *durablepb.Reply {
	replies := make(chan *durablepb.Reply, 1)
	r.Reply = func(reply *durablepb.Reply) { replies <- reply; close(replies) } // a second reply panics
	c.Hold(q, r)
	return <-replies
}

// watch stores each result in seen, until the table is closed.
func (c *counter) watch(q Query, pause time.Duration, seen *atomic.Int64) {
	for r := (Read{}); ; time.Sleep(pause) {
		least, sent := c.value.Load()/3, time.Now()
		reply := c.ask(q, r)
		if took := time.Since(sent); took > MaxHold+time.Second {
			c.t.Errorf("a reply took %v", took)
		}
		if reply.Outcome.Status != durablepb.Outcome_OK {
			return
		}
		if r.Version = reply.Version; !reply.Unchanged {
			n, _ := strconv.ParseInt(string(reply.Outcome.Result), 10, 64)
			if previous := seen.Swap(n); n < least || n <= previous && r.Digest != nil {
				c.t.Errorf("got %d after %d, want a new result of at least %d", n, previous, least)
			}
			r.Digest = Digest(reply.Outcome.Result)
		}
	}
}

func (c *counter) wantCurrent(seen []atomic.Int64) {
	for i := range seen {
		if got, want := seen[i].Load(), c.value.Load()/3; got != want {
			c.t.Fatalf("reader %d has %d, want %d", i, got, want)
		}
	}
}

func withCounter(t *testing.T, test func(c *counter, readers *sync.WaitGroup)) {
	synctest.Test(t, func(t *testing.T) {
		c, readers := &counter{t: t}, new(sync.WaitGroup)
		defer readers.Wait()
		defer c.Close(&durablepb.Outcome{Status: durablepb.Outcome_REFUSED})
		test(c, readers)
	})
}

func TestReadersMissNoChange(t *testing.T) {
	for seed := range uint64(10) {
		withCounter(t, func(c *counter, readers *sync.WaitGroup) {
			c.t.Log("seed", seed)
			rnd, seen := rand.New(rand.NewPCG(seed, 0)), make([]atomic.Int64, 12)
			brief := func() time.Duration { return time.Duration(rnd.IntN(3)) * 100 * time.Millisecond }
			for i := range seen {
				q, pause := c.query(i%4, brief()), brief()
				readers.Go(func() { c.watch(q, pause, &seen[i]) })
			}
			for range 20 {
				for range rnd.IntN(8) {
					time.Sleep(brief())
					c.value.Add(1)
					c.Changed(shardstate.Key{})
				}
				time.Sleep(1500 * time.Millisecond)
				c.wantCurrent(seen)
			}
		})
	}
}

func TestLongQueueOfEvaluationsIsServed(t *testing.T) {
	withCounter(t, func(c *counter, readers *sync.WaitGroup) {
		seen := make([]atomic.Int64, 12*maxEvaluations)
		c.value.Store(3)
		for i := range seen {
			readers.Go(func() { c.watch(c.query(i, 900*time.Millisecond), 0, &seen[i]) })
		}
		for range 12 {
			time.Sleep(time.Second)
			c.Changed(shardstate.Key{})
		}
		c.wantCurrent(seen)
	})
}

func TestEntityWithoutReadersIsForgotten(t *testing.T) {
	withCounter(t, func(c *counter, _ *sync.WaitGroup) {
		first := c.ask(c.query(0, 0), Read{})
		time.Sleep(2 * MaxHold)
		c.mu.Lock()
		if n := len(c.entities); n != 0 {
			c.t.Errorf("the table has %d entities, want none", n)
		}
		c.mu.Unlock()
		c.value.Store(3)
		if c.ask(c.query(0, 0), Read{Version: first.Version, Digest: Digest(first.Outcome.Result)}).Unchanged {
			c.t.Error("a read with a forgotten version has missed a change")
		}
	})
}
