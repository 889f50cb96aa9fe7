package main

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/examples/chat/chatpb"
)

// TestUnusedRoomStops: a room without users and lines takes no memory, and starts again for
// whoever comes. One with a user or a line stays.
func TestUnusedRoomStops(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(Room), sharding.Host(Lobby)}}
	}, func(k *clustertest.Kit) {
		node := k.Node(1)
		visit := func(room string, lines ...string) (leave func()) {
			ref, err := actor.Spawn(node.System(), "", func() actor.Behavior[chatpb.Notice] {
				return &session{room: room, user: "ada", roomRef: sharding.Ref(node, Room, room), home: func() string { return "" }, send: func(any) {}}
			})
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(5 * time.Second)
			for _, text := range lines {
				if _, err := actor.Ask[*chatpb.Said](context.Background(), ref.With(&chatpb.Post{Text: text})); err != nil {
					t.Fatal(err)
				}
			}
			return func() {
				if err := actor.Stop(context.Background(), ref); err != nil {
					t.Error(err)
				}
			}
		}
		running := func(want ...string) {
			t.Helper()
			time.Sleep(2 * time.Minute)
			if got := slices.Sorted(sharding.IDs(node, Room.Name)); !slices.Equal(got, want) {
				t.Errorf("got rooms %q, want %q", got, want)
			}
		}
		defer visit("quiet")()
		visit("said", "hello")()
		visit("unused")()
		running("quiet", "said")
		visit("unused", "hello")()
		running("quiet", "said", "unused")
	})
}
