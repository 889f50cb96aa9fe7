package durable_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// TestRandomFullDisks writes more than fits to disks of random sizes, and deletes, while nodes crash.
// Nothing acknowledged is lost, everything can be deleted, and then every disk has room.
func TestRandomFullDisks(t *testing.T) {
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng, d := rand.New(rand.NewPCG(seed, 0)), new(disks)
			nodes, shards := 3+rng.IntN(2), 4<<rng.IntN(4)
			for i := 1; i <= nodes; i++ {
				d.of(i).Limit = []int{2, 2, 3, 8}[rng.IntN(4)] << 20
			}
			serving := nodes // the others are standbys
			if seed%3 == 0 {
				serving = 1 + rng.IntN(2)
			}
			config := func(i int) clusterd.Config { return notes(d, durable.Config{Shards: shards, Standby: i > serving})(i) }
			clustertest.Run(t, nodes, config, func(k *clustertest.Kit) {
				time.Sleep(5 * time.Second)
				book := &notebook{k: k, acked: make([]*string, 400+rng.IntN(600))}
				for range 5 {
					victim := rng.IntN(2 * nodes)
					crashes := 1 < victim && victim <= nodes
					if crashes {
						k.Kill(victim)
					}
					book.write(rng.Uint64(), []int{0, 0, 10, 50}[rng.IntN(4)])
					if crashes {
						k.Restart(victim)
					}
					time.Sleep(5 * time.Second)
				}
				defer func() {
					for i := 1; i <= nodes; i++ {
						s, _ := durable.StatusOf(k.Node(i))
						k.T.Logf("%d shards, node %d: %+v, full %v, fault %v", shards, i, s.Space, s.Full, s.StoreFault)
					}
				}()
				book.checkAndDelete()
				for i := 1; i <= nodes; i++ {
					k.Eventually(fmt.Sprint("node ", i, " has room"), func() bool { return !diskIsFull(k, i) })
				}
			})
		})
	}
}

// notebook remembers what each note must be.
type notebook struct {
	k     *clustertest.Kit
	acked []*string // nil: not known
}

func (b *notebook) ask(i int, text string) (any, error) {
	return durable.Ask[any](b.k.T.Context(), durable.Ref(b.k.Node(1), Note, fmt.Sprint(i)).With(wrapperspb.String(text)).Within(time.Second))
}

// write changes each note once, from four clients. A client gives up after some time-outs.
func (b *notebook) write(seed uint64, deletePercent int) {
	const clients = 4
	var wg sync.WaitGroup
	for c := range clients {
		wg.Go(func() {
			rng := rand.New(rand.NewPCG(seed, uint64(c)))
			for i, failures := c, 0; i < len(b.acked) && failures < 2; i += clients {
				text := strings.Repeat("x", 3000+rng.IntN(2000))
				if rng.IntN(100) < deletePercent {
					text = ""
				}
				if _, err := b.ask(i, text); err == nil {
					b.acked[i] = &text
				} else if !errors.Is(err, durable.ErrDiskFull) {
					b.acked[i] = nil
					failures++
				}
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	wg.Wait()
}

func (b *notebook) checkAndDelete() {
	for i, want := range b.acked {
		var got any
		var err error
		b.k.Eventually(fmt.Sprint("note ", i, " is read"), func() bool { got, err = b.ask(i, "?"); return err == nil })
		if text := got.(*wrapperspb.StringValue).Value; want != nil && text != *want {
			b.k.T.Errorf("note %d has %d bytes, want %d", i, len(text), len(*want))
		}
		b.k.Eventually(fmt.Sprint("note ", i, " is deleted"), func() bool { _, err = b.ask(i, ""); return err == nil })
	}
}
