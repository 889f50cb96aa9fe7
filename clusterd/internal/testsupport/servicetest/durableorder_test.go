package servicetest

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// sequence is a durable entity that counts the numbers 1, 2, 3 and so on, until one is out of order. It replies
// with that count.
type sequence struct{ last wrapperspb.Int64Value }

var sequences = durable.NewKind("sequence", func(string) durable.Behavior[string] { return new(sequence) })

func (s *sequence) State() proto.Message { return &s.last }

func (s *sequence) Receive(c *durable.Context, m string) error {
	if m == "" {
		c.Reply(strconv.FormatInt(s.last.Value, 10))
	} else if strings.TrimSpace(m) == strconv.FormatInt(s.last.Value+1, 10) {
		s.last.Value++
	}
	return nil
}

// numberRelays pass each message on to the sequence with their ID.
var numberRelays = actor.NewKind("relay", func(id string) actor.Behavior[string] { return numberRelay{id} })

type numberRelay struct{ id string }

func (r numberRelay) Receive(c *actor.Context[string], m string) error {
	actor.EntityRef[string](c.System(), "sequence", r.id).Tell(m)
	return nil
}

// sequenceCluster has three hosts, and a proxy as node 4.
type sequenceCluster struct {
	*clustertest.Kit
	streams sync.WaitGroup
}

func runSequences(t *testing.T, shards int, test func(*sequenceCluster)) {
	clustertest.Run(t, 4, func(i int) clusterd.Config {
		if i == 4 {
			return clusterd.Config{Services: []clusterd.Service{sharding.Proxy(), durable.Proxy(durable.Config{Shards: shards}, sequences)}}
		}
		host := durable.Host(durable.Config{Store: new(store.Memory), Shards: shards}, sequences)
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(numberRelays), host}}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		c := &sequenceCluster{Kit: k}
		defer c.streams.Wait()
		test(c)
	})
}

// stream tells several entities of a kind one number per interval in the background, and then checks their sequences.
func (c *sequenceCluster) stream(from int, kind string, count, size int, interval time.Duration) {
	const entities = 4
	sys := c.Node(from).System()
	for i := range entities {
		id := fmt.Sprint(kind, from, i)
		c.streams.Go(func() {
			for n := range count {
				actor.EntityRef[string](sys, kind, id).Tell(fmt.Sprintf("%*d", size, n+1))
				time.Sleep(interval)
			}
			time.Sleep(5 * time.Second)
			got, err := actor.Ask[string](c.T.Context(), actor.EntityRef[string](sys, "sequence", id).With("").Within(time.Minute))
			if got != strconv.Itoa(count) || err != nil {
				c.T.Errorf("%s: got %s tells in order (error: %v), want %d", id, got, err, count)
			}
		})
	}
}

// transfer moves the first shard.
func (c *sequenceCluster) transfer(to int) {
	c.T.Helper()
	if err := durable.Transfer(c.T.Context(), c.Node(to), 0, c.Address(to)); err != nil {
		c.T.Error(err)
	}
}

func (c *sequenceCluster) leave(i int) {
	c.T.Helper()
	if err := c.Node(i).Close(); err != nil {
		c.T.Error(err)
	}
}

func TestDurableTellsStayOrderedInALeave(t *testing.T) {
	runSequences(t, 4, func(c *sequenceCluster) {
		c.Slow(1, 3, 7*time.Millisecond)
		c.Slow(2, 3, 3*time.Millisecond)
		c.Slow(4, 3, 20*time.Millisecond)
		for _, from := range []int{1, 2, 4} {
			c.stream(from, "sequence", 500, 0, 2*time.Millisecond)
		}
		time.Sleep(100 * time.Millisecond)
		c.leave(3)
	})
}

func TestDurableTellsStayOrderedWhenTheirSenderMovesToo(t *testing.T) {
	runSequences(t, 4, func(c *sequenceCluster) {
		c.Slow(1, 3, 20*time.Millisecond)
		c.Slow(2, 3, 3*time.Millisecond)
		for _, from := range []int{1, 2, 4} {
			c.stream(from, "relay", 500, 0, 2*time.Millisecond)
		}
		time.Sleep(300 * time.Millisecond)
		c.leave(3)
	})
}

// The proxy's backlog for the first primary lasts longer than a transfer.
func TestDurableTellsStayOrderedInSuccessiveTransfers(t *testing.T) {
	runSequences(t, 1, func(c *sequenceCluster) {
		c.transfer(1)
		c.Slow(1, 2, 5*time.Millisecond)
		c.Slow(1, 4, 100*time.Millisecond)
		c.stream(4, "sequence", 300, 4<<10, 2*time.Millisecond)
		for from := 1; from <= 3; from++ {
			c.stream(from, "sequence", 500, 0, 5*time.Millisecond)
		}
		time.Sleep(300 * time.Millisecond)
		for _, to := range []int{2, 1, 3, 2} {
			c.transfer(to)
		}
	})
}

// A former primary stays for the backlog of a slow member, which delays no other sender.
func TestSlowSenderDelaysOnlyItselfInALeave(t *testing.T) {
	runSequences(t, 1, func(c *sequenceCluster) {
		c.transfer(3)
		c.Slow(3, 4, 100*time.Millisecond)
		c.stream(4, "sequence", 100, 16<<10, 0)
		var left atomic.Bool
		c.streams.Go(func() {
			defer left.Store(true)
			c.leave(3)
		})
		for ; !left.Load(); time.Sleep(20 * time.Millisecond) {
			if _, err := actor.Ask[string](c.T.Context(), durable.Ref(c.Node(1), sequences, "other").With("").Within(time.Second)); err != nil {
				c.T.Error(err)
			}
		}
	})
}

func TestFailoverDoesNotWaitForTheFormerPrimary(t *testing.T) {
	runSequences(t, 1, func(c *sequenceCluster) {
		c.transfer(3)
		time.Sleep(time.Second)
		c.Split([]int{1, 2, 4}, []int{3})
		for row := (durable.Row{}); row.Primary == "" || row.Primary == c.Address(3); time.Sleep(time.Millisecond) {
			row, _ = durable.RowOf(c.Node(4), 0)
		}
		if _, err := actor.Ask[string](c.T.Context(), durable.Ref(c.Node(4), sequences, "a").With("").Within(100*time.Millisecond)); err != nil {
			c.T.Errorf("got %v from the new primary, want a reply", err)
		}
	})
}
