package main

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/chat/chatpb"
)

// Lobby is the kind of the single actor that lists the rooms. Its state is soft: rooms announce
// themselves every few seconds, which rebuilds the list after a crash or a move.
var Lobby = actor.NewKind("lobby", func(string) actor.Behavior[chatpb.LobbyCommand] { return newLobby() })

const (
	lobbyID     = "lobby"
	listingTTL  = 15 * time.Second // a room that is not announced for so long is empty
	maxListings = 1000             // rooms; more are not listed
)

type lobby struct{ rooms map[string]listing }

type listing struct {
	room *chatpb.Room
	at   time.Time
}

func newLobby() *lobby { return &lobby{rooms: map[string]listing{}} }

// Receive dispatches.
func (l *lobby) Receive(c *actor.Context[chatpb.LobbyCommand], m chatpb.LobbyCommand) error {
	switch m := m.(type) {
	case *chatpb.Announce:
		l.announce(m.GetRoom(), time.Now())
	case *chatpb.ListRooms:
		c.Reply(l.list(time.Now()))
	}
	return nil
}

// Snapshot implements sharding.Mover. It moves nothing, which tells the node that no state is lost.
func (*lobby) Snapshot() (proto.Message, error) { return nil, nil }

// Restore implements sharding.Mover.
func (*lobby) Restore(proto.Message) error { return nil }

func (l *lobby) announce(r *chatpb.Room, now time.Time) {
	l.expire(now)
	if r.GetUsers() == 0 {
		delete(l.rooms, r.GetName())
	} else if _, known := l.rooms[r.GetName()]; known || len(l.rooms) < maxListings {
		l.rooms[r.GetName()] = listing{room: r, at: now}
	}
}

func (l *lobby) list(now time.Time) *chatpb.Rooms {
	l.expire(now)
	rooms := &chatpb.Rooms{}
	for _, name := range slices.Sorted(maps.Keys(l.rooms)) {
		rooms.Rooms = append(rooms.Rooms, l.rooms[name].room)
	}
	return rooms
}

func (l *lobby) expire(now time.Time) {
	maps.DeleteFunc(l.rooms, func(_ string, r listing) bool { return now.Sub(r.at) > listingTTL })
}
