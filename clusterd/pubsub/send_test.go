package pubsub_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/remote"
)

func TestUnsendablePublicationIsRefused(t *testing.T) {
	large, invalid := wrapperspb.String(strings.Repeat("x", 5<<20)), wrapperspb.String("caf\xc3")
	for name, c := range map[string]struct {
		message text
		want    error
		joining bool
		remote  []string // the groups of the subscribers on another node
	}{
		"too large":                    {message: large, want: remote.ErrTooLarge, remote: []string{""}},
		"too large for a group":        {message: large, want: remote.ErrTooLarge, remote: []string{"workers"}},
		"too large, on one node":       {message: large, want: remote.ErrTooLarge},
		"too large, while joining":     {message: large, want: remote.ErrTooLarge, remote: []string{""}, joining: true},
		"not encodable":                {message: invalid, want: actor.ErrNotPortable, remote: []string{""}},
		"not encodable, while joining": {message: invalid, want: actor.ErrNotPortable, remote: []string{""}, joining: true},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
				var all []*listener
				subscribe := func(node int, group string) {
					all = append(all, listen(k, node))
					must(k, news.Subscribe(k.Node(node), all[len(all)-1].ref, pubsub.InGroup(group)))
				}
				for _, group := range c.remote {
					subscribe(2, group)
				}
				members(k, len(all), 1, 2)
				from := 1
				if c.joining {
					from = beginDistant(k)
				}
				subscribe(from, "")
				if err := news.Publish(k.Node(from), c.message); !errors.Is(err, c.want) || !errors.Is(err, actor.ErrNotPortable) {
					k.T.Fatalf("got %v, want %v", err, c.want)
				}
				publish(k, from, "next")
				wantHeard(k, "next", all...)
			})
		})
	}
}

func TestPublishReportsAFullQueue(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		blobs, m := pubsub.NewTopic[[]byte]("blobs"), make([]byte, 1<<20)
		local, _, healthy := record(k, 1, blobs), record(k, 2, blobs), record(k, 3, blobs)
		k.Node(1).System().ServiceHandle().Memory().Set(0, 32<<20)
		k.CutOneWay(1, 2)
		defer k.HealAll()
		var err error
		published := 0
		for ; err == nil && published < 40; published++ {
			err = blobs.Publish(k.Node(1), m)
			time.Sleep(time.Millisecond)
		}
		if !errors.Is(err, actor.ErrMailboxFull) || published < 16+32/8-2 {
			k.T.Errorf("got %v after %d MiB, want ErrMailboxFull after about 20", err, published)
		}
		if a, b := len(local.messages()), len(healthy.messages()); a != published || b != published {
			k.T.Errorf("the other subscribers have got %d and %d messages, want %d", a, b, published)
		}
		if got := k.Node(1).System().DeadLetters().MailboxFull; got != 1 {
			k.T.Errorf("got %d dead letters, want 1", got)
		}
	})
}
