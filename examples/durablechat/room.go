package main

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/pando-go/pando/clusterd/entity"
)

// Room is the state of a room. Its lines are in a map, so their number does not slow it down.
type Room struct {
	Name   string
	Lines  int64
	Active time.Time
}

// Message is what a user sends.
type Message struct{ User, Text string }

// Line is a message that a room has stored. Numbers start at 1.
type Line struct {
	Message
	Number int64
	Time   time.Time
}

var (
	Rooms    = entity.Define[Room]("room", entity.KeepHistory(100)) // a page starts with these lines
	Lines    = entity.NewMap[int64, Line](Rooms, "lines")
	Say      = entity.NewMethod[Message, Line](Rooms, "say")
	Said     = entity.NewEvent[Line](Rooms, "said")
	Read     = entity.NewQuery[entity.Span[int64], []entity.Item[int64, Line]](Rooms, "read")
	RoomList = entity.NewIndex[Room](Rooms, "by-activity")

	ErrInvalid = entity.NewError("invalid_message")
)

// allRooms is the only group of RoomList.
const allRooms = "all"

func handlers() []entity.Handler {
	return []entity.Handler{Say.Handle(say), Read.HandleView(read), RoomList.Handle(byActivity)}
}

func say(c *entity.Context[Room], m Message) (Line, error) {
	if !fits(c.ID, 40) || !fits(m.User, 40) || !fits(m.Text, 2000) {
		return Line{}, fmt.Errorf("%w: names need 1 to 40 characters, and the text 1 to 2,000", ErrInvalid)
	}
	line := Line{m, c.State.Lines + 1, time.Now().UTC()}
	*c.State = Room{c.ID, line.Number, line.Time}
	Lines.Put(c, line.Number, line)
	Said.Emit(c, line)
	return line, nil
}

func fits(text string, limit int) bool {
	return strings.TrimSpace(text) != "" && utf8.RuneCountInString(text) <= limit
}

func read(v *entity.View[Room], span entity.Span[int64]) ([]entity.Item[int64, Line], error) {
	return Lines.Page(v, span), nil
}

func byActivity(_ string, r *Room) (group, order string, value Room) {
	return allRooms, r.Active.Format(time.DateTime), *r
}
