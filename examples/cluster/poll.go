package main

// This file is the poll of docs/building-blocks/actors.md. It knows nothing about the cluster.

import (
	"errors"

	"github.com/pando-go/pando/actor"
)

// Command is what a poll understands.
type Command interface{ poll() string }

// Send Vote with Tell, and Count with Ask.
type (
	Vote  struct{ Poll, Choice string }
	Count struct{ Poll, Choice string }
)

func (m Vote) poll() string  { return m.Poll }
func (m Count) poll() string { return m.Poll }

type poll struct{ votes map[string]int }

var errNoChoice = errors.New("a vote needs a choice")

func (p *poll) Receive(c *actor.Context[Command], m Command) error {
	switch m := m.(type) {
	case Vote:
		if m.Choice == "" {
			c.Fail(errNoChoice)
			return nil
		}
		p.votes[m.Choice]++
	case Count:
		c.Reply(p.votes[m.Choice])
	}
	return nil
}
