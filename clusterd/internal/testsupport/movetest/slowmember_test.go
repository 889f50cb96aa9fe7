package movetest

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

// clog blocks the reader of its connection for as many seconds as it has bytes.
type clog struct{ Text string }

func (c clog) MarshalText() ([]byte, error) { return []byte(c.Text), nil }

func (c *clog) UnmarshalText(text []byte) error {
	c.Text = string(text)
	time.Sleep(time.Duration(len(text)) * time.Second)
	return nil
}

var _ = remote.RegisterType[clog]("moves.Clog")

// stopReading makes a node ignore another one's messages for actors and entities for at least 20 s.
func stopReading(k *clustertest.Kit, node, from int) {
	for range 16 { // on all lanes
		ref, err := actor.Spawn(k.Node(node).System(), "", actor.Func(func(*actor.Context[clog], clog) error { return nil }))
		if err == nil {
			ref, err = actor.ParseRef[clog](k.Node(from).System(), ref.String())
		}
		if err != nil {
			k.T.Fatal(err)
		}
		ref.Tell(clog{"twenty bytes of text"})
	}
}

var echoes = things("echo", func(_ *thing, c *actor.Context[note], m note) {
	if m.Op == "ask" {
		c.Reply(1)
	}
})

// longestAsk returns the longest that node 2 waits for the entities of node 3 during f.
func longestAsk(k *clustertest.Kit, f func()) time.Duration {
	var stop atomic.Bool
	var callers sync.WaitGroup
	ids := idsOn(k, echoes, 3, 48)
	longest := make([]time.Duration, len(ids))
	for i, id := range ids {
		to := sharding.Ref(k.Node(2), echoes, id)
		callers.Go(func() {
			for ; !stop.Load(); time.Sleep(askPause) {
				began := time.Now()
				if _, err := ask(to, "ask"); err != nil {
					k.T.Error(err)
				}
				longest[i] = max(longest[i], time.Since(began))
			}
		})
	}
	time.Sleep(100 * time.Millisecond)
	f()
	stop.Store(true)
	callers.Wait()
	return slices.Max(longest)
}

const askPause = 50 * time.Millisecond

func TestBacklogOfAMemberDelaysOnlyItsOwnMessages(t *testing.T) {
	run(t, hosting(echoes), func(k *clustertest.Kit) {
		k.Slow(1, 3, far)
		for _, id := range idsOn(k, echoes, 3, 96) { // 5 s of data
			sharding.Ref(k.Node(1), echoes, id).Tell(note{Pad: make([]byte, chunk)})
		}
		if got := longestAsk(k, func() { k.Add(); time.Sleep(3 * time.Second) }); got >= far {
			k.T.Errorf("an ask from another node took %v, want less than %v", got, far)
		}
	})
}

func TestMemberWithoutProgressDelaysAMoveOnce(t *testing.T) {
	const limit = 2*time.Second + 100*time.Millisecond
	run(t, hosting(echoes), func(k *clustertest.Kit) {
		stopReading(k, 1, 3)
		got := longestAsk(k, func() {
			began := time.Now()
			k.Add()
			k.Eventually("the new node has its share", func() bool { return sharding.Stats(k.Node(4)).Kinds[0].Slots == 4096 })
			if took := time.Since(began); took > limit+time.Second {
				k.T.Errorf("the join took %v", took)
			}
		})
		if got > limit || got < limit/2 {
			k.T.Errorf("the longest ask took %v, want about %v", got, limit)
		}
		time.Sleep(5 * time.Minute) // the readers end
	})
}
