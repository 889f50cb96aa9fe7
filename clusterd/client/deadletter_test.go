package client_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote"
)

func TestFailedConnectLogsNoDeadLetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		_, err := client.Connect(ctx, client.Config{Name: "shop", Nodes: []string{"127.0.0.1:1"}, Transport: remote.Config{
			Logger: slog.New(slog.NewTextHandler(&log, nil)),
			Dial:   func(context.Context, string) (net.Conn, error) { return nil, syscall.ECONNREFUSED },
		}})
		synctest.Wait()
		if !errors.Is(err, client.ErrNoGateway) || strings.Contains(log.String(), "dead letter") {
			t.Errorf("got error %v and the log\n%s\nwant ErrNoGateway without dead letters", err, &log)
		}
	})
}

func TestCloseLeavesNoDeadLettersAtTheNode(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		k.Settle()
		for _, asks := range []int{0, 1, 30} { // steady traffic delays acknowledgements the longest
			before := k.Node(1).System().DeadLetters()
			c := connect(k, "", 1)
			for range asks {
				time.Sleep(time.Millisecond)
				ask(k, c, "a", "hello")
			}
			must(k, c.Close())
			time.Sleep(time.Minute)
			if got := k.Node(1).System().DeadLetters(); got != before {
				k.T.Errorf("after %d asks: got %+v, want %+v", asks, got, before)
			}
		}
	})
}
