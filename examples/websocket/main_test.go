package main

import (
	"fmt"
	"testing"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

func TestRoomSpansNodes(t *testing.T) {
	clustertest.RunApp(t, 3, func(int) app.Config { return service }, func(k *clustertest.Kit) {
		ctx := k.T.Context()
		connect := func(node int) *websocket.Conn {
			conn, _, err := websocket.Dial(ctx, fmt.Sprintf("ws://n%d/rooms/lobby", node), &websocket.DialOptions{HTTPClient: k.HTTPClient()})
			if err != nil {
				k.T.Fatal(err)
			}
			k.T.Cleanup(func() { conn.CloseNow() })
			return conn
		}
		say := func(from, to *websocket.Conn, want Line) {
			k.T.Helper()
			if err := wsjson.Write(ctx, from, want); err != nil {
				k.T.Fatal(err)
			}
			for _, conn := range []*websocket.Conn{from, to} {
				var got Line
				if err := wsjson.Read(ctx, conn, &got); err != nil || got != want {
					k.T.Fatalf("got %v and error %v, want %v", got, err, want)
				}
			}
		}
		ada, bob := connect(1), connect(2)
		say(ada, bob, Line{"ada", "hello"})

		left := make(chan error, 1)
		go func() { left <- k.Node(2).Close() }()
		if _, _, err := bob.Read(ctx); websocket.CloseStatus(err) != websocket.StatusGoingAway {
			k.T.Errorf("got %v from a stopping node, want the status GoingAway", err)
		}
		if err := <-left; err != nil {
			k.T.Error(err)
		}
		bob = connect(3)
		say(bob, ada, Line{"bob", "back again"})

		ada.CloseNow()
		bob.CloseNow()
		k.Eventually("the subscriptions end with their connections", func() bool {
			stats, err := pubsub.StatsOf(k.Node(1))
			return err == nil && stats.Subscriptions == 0
		})
	})
}
