package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

func check(t testing.TB, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

func TestRoomKeepsMoreLinesThanItsHistory(t *testing.T) {
	entitytest.Run(t, handlers(), func(k *entitytest.Kit) {
		for i := range 150 {
			_, err := Say.Call(k.Context(), k, "general", Message{"ada", fmt.Sprint("line ", i+1)})
			check(k, err)
		}
		page, err := Read.Call(k.Context(), k, "general", entity.Span[int64]{After: new(int64(3)), Reverse: true})
		if len(page) != 2 || page[0].Value.Text != "line 2" || page[1].Value.Text != "line 1" {
			k.Errorf("got %v, %v; want lines 2 and 1", page, err)
		}
	})
}

func TestRoomsAreListedByActivity(t *testing.T) {
	entitytest.RunWithCrashes(t, handlers, func(k *entitytest.Kit) {
		for _, room := range []string{"a", "b", "a"} {
			_, err := Say.Call(k.Context(), k, room, Message{"ada", "hello"})
			check(k, err)
			k.Advance(time.Minute)
		}
		if _, err := Say.Call(k.Context(), k, "c", Message{"ada", " "}); err == nil {
			k.Error("a blank line was accepted")
		}
		rooms, err := RoomList.List.Call(k.Context(), k, allRooms, entity.Span[string]{Reverse: true})
		if len(rooms) != 2 || rooms[0].Value.Lines != 2 || rooms[1].Value.Name != "b" {
			k.Errorf("got %v, %v; want a with two lines, and b", rooms, err)
		}
	})
}
