package entity_test

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

func TestReadersBeyondTheLimitStillGetResults(t *testing.T) {
	c := newClub()
	onShardWith(t, entity.Config{MaxHeldReads: 1}, c.unguarded(), func(s *shard) {
		u := &s.user
		consume(c.count.Watch(u.Context(), u, "other", none{}))
		advance(time.Second)
		u.must(errOf(c.count.Wait(u.soon(), u, clubID, none{}, func(int) bool { return true })))
		w, f := c.watch(u, "ada"), c.follow(u, "ada", "")
		advance(time.Minute)
		c.write(u, clubID, "a")
		advance(6 * time.Second)
		w.want(u, "0 1")
		f.want(u, "a")
	})
}

// narrowLink receives 100 Mbit/s in virtual time.
type narrowLink struct{ net.Conn }

func (l narrowLink) Read(p []byte) (int, error) {
	n, err := l.Conn.Read(p)
	time.Sleep(time.Duration(n) * 80 * time.Nanosecond)
	return n, err
}

func TestWatchersOfAClientGetEachResultOnce(t *testing.T) {
	const watchers, size = 80, 500_000
	blobs := entity.Define[int]("blob")
	resize, read := entity.NewCommand[int](blobs, "resize"), entity.NewQuery[none, *wrapperspb.BytesValue](blobs, "read")
	handlers := []entity.Handler{
		resize.Handle(func(c *entity.Context[int], n int) error { *c.State = n; return nil }),
		read.Handle(func(n *int, _ none) (*wrapperspb.BytesValue, error) { return wrapperspb.Bytes(make([]byte, *n)), nil }),
	}
	onCluster(t, 2, func(int) clusterd.Config { return hostOn(new(store.Memory), handlers) }, func(nodes *cluster) {
		primary := nodes.primaryOf("b")
		listener, dial := nodes.ClientNetwork("client:1") // in memory
		nodes.must(listener.Close())
		outside, err := client.Connect(nodes.Context(), client.Config{Name: "test", Nodes: []string{nodes.Address(3 - primary)}, Transport: remote.Config{
			Dial: func(ctx context.Context, address string) (net.Conn, error) {
				conn, err := dial(ctx, address)
				return narrowLink{conn}, err
			},
		}})
		nodes.must(err)
		defer time.Sleep(time.Second) // for the link's last Read
		defer outside.Close()
		ctx := nodes.within(30 * time.Second)
		var waiting sync.WaitGroup
		for range watchers {
			waiting.Go(func() {
				_, err := read.Wait(ctx, outside, "b", none{}, func(v *wrapperspb.BytesValue) bool { return len(v.Value) == size })
				equal(nodes.T, "error", err, nil)
			})
		}
		advance(time.Second)
		nodes.must(resize.Call(ctx, outside, "b", size))
		waiting.Wait()
		equal(nodes.T, "results that the primary has sent", nodes.Node(primary).TransportStats().SentBytes/size, watchers)
		equal(nodes.T, "messages that the gateway has dropped", nodes.Node(3-primary).TransportStats().Overflow, 0)
	})
}

func TestRejectedKeyedCallDoesNotRerunWatchers(t *testing.T) {
	counters, queries := entity.Define[int]("counter"), make(chan struct{}, 10)
	reject, read := entity.NewCommand[none](counters, "reject"), entity.NewQuery[none, int](counters, "read")
	onJournal(t, []entity.Handler{
		reject.Handle(func(*entity.Context[int], none) error { return errDenied }),
		read.Handle(func(n *int, _ none) (int, error) { queries <- struct{}{}; return *n, nil }),
	}, func(_ *shard, u *user) {
		w := consume(read.Watch(u.Context(), u, "a", none{}))
		for _, key := range numbers(3) {
			u.want(reject.Call(u.Context(), u, "a", none{}, entity.Key(key)), rejected, "")
			w.want(u, "0")
		}
		equal(u, "runs of the query", len(queries), 1)
	})
}
