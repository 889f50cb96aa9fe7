package released

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote/reliable"
)

// TestFileQueue checks that a producer resends exactly the messages that a release left unconfirmed,
// and continues their numbering.
func TestFileQueue(t *testing.T) {
	forEachArchive(t, "queue.zip", func(t *testing.T, dir string) {
		equal(t, "confirmed messages", produce(t, dir, 2, "a", "b", "c", "d"), []string{"1 a", "2 b"})
	}, func(t *testing.T, dir string) {
		equal(t, "confirmed messages", produce(t, dir, 5, "e"), []string{"3 c", "4 d", "5 e"})
	})
}

// produce sends words through the queue in dir to a consumer that confirms up to number last.
func produce(t *testing.T, dir string, last uint64, words ...string) (confirmed []string) {
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		sys := k.Node(1).System()
		consumer, err := actor.Spawn(sys, "consumer", reliable.Consumer(reliable.Func(func(c *reliable.Context, m *text) error {
			if c.Seq() > last {
				c.Hold()
			} else {
				confirmed = append(confirmed, fmt.Sprint(c.Seq(), " ", m.Value))
			}
			return nil
		}), reliable.ConsumerConfig{}))
		must(k.T, err)
		p, err := reliable.NewProducer[*text](sys, "producer", consumer, reliable.Config{Queue: &reliable.FileQueue{Path: filepath.Join(dir, "queue")}})
		must(k.T, err)
		ctx, cancel := context.WithTimeout(k.T.Context(), 10*time.Second)
		defer cancel()
		for _, word := range words {
			must(k.T, p.Send(ctx, wrapperspb.String(word)))
		}
		<-ctx.Done()
	})
	return confirmed
}
