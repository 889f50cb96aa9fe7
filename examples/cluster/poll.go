package main

// This file is the poll of docs/building-blocks/actors.md, with what a cluster needs at its end.

import (
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

// Command is what a poll understands.
type Command interface{ command() }

type (
	Vote  struct{ Choice string } // adds a vote
	Count struct{ Choice string } // asks for the number of votes
	Close struct{}                // ends the voting
)

func (Vote) command()  {}
func (Count) command() {}
func (Close) command() {}

// Tally is the state of a poll.
type Tally struct {
	Votes  map[string]int
	Closed bool
}

type poll struct{ sharding.Movable[Tally] }

func newPoll() actor.Behavior[Command] {
	p := &poll{}
	p.State.Votes = map[string]int{}
	return p
}

var ErrClosed = &actor.Failure{Code: "closed", Text: "the poll is closed"}

func (p *poll) Receive(c *actor.Context[Command], m Command) error {
	switch m := m.(type) {
	case Vote:
		if p.State.Closed {
			c.Fail(ErrClosed)
			return nil
		}
		if len(p.State.Votes) == 0 {
			c.After(time.Hour, Close{})
		}
		p.State.Votes[m.Choice]++
	case Count:
		c.Reply(p.State.Votes[m.Choice])
	case Close:
		p.State.Closed = true
	}
	return nil
}

var (
	_ = remote.RegisterType[Vote]("polls.Vote")
	_ = remote.RegisterType[Count]("polls.Count")
	_ = remote.RegisterType[Close]("polls.Close")
)

// Polls is the kind of all polls. The cluster starts one for each ID that receives a message.
var Polls = actor.NewKind("poll", func(id string) actor.Behavior[Command] { return newPoll() })
