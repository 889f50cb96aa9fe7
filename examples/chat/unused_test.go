package main

import (
	"context"
	"slices"
	"sync/atomic"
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
		time.Sleep(2 * roomTick)
		listed, err := (&hub{node: node}).listRooms(context.Background())
		if rooms := listed.GetRooms(); err != nil || len(rooms) != 1 || rooms[0].GetName() != "quiet" {
			t.Errorf("got %v, %v in the lobby, want only the room with a user", rooms, err)
		}
		running("quiet", "said")
		visit("unused", "hello")()
		running("quiet", "said", "unused")
	})
}

// countingRoom counts the messages of its timer.
type countingRoom struct {
	*room
	ticks *atomic.Int64
}

func (r countingRoom) Receive(c *actor.Context[chatpb.Command], m chatpb.Command) error {
	if _, ok := m.(*chatpb.Tick); ok {
		r.ticks.Add(1)
	}
	return r.room.Receive(c, m)
}

func TestEmptyRoomHasNoTimer(t *testing.T) {
	withFixture(t, func(b *fixture) {
		var ticks atomic.Int64
		var err error
		b.wire, err = actor.Spawn(b.sys, "", func() actor.Behavior[chatpb.Command] { return countingRoom{newRoom("go"), &ticks} })
		if err != nil {
			b.t.Fatal(err)
		}
		ticksIn := func(d time.Duration) int64 {
			time.Sleep(roomTick + roomTick/2)
			ticks.Store(0)
			time.Sleep(d)
			return ticks.Load()
		}
		for visit := range uint64(2) {
			ada := b.connect("ada", resume{})
			same(b.t, "seq", ada.say("hello"), visit+1)
			if got := ticksIn(time.Minute); got < 59 || got > 61 {
				b.t.Errorf("got %d ticks in a minute with a user, want 60", got)
			}
			if err := actor.Stop(b.t.Context(), ada.ref); err != nil {
				b.t.Fatal(err)
			}
			same(b.t, "ticks in an hour without users", ticksIn(time.Hour), int64(0))
		}
	})
}
