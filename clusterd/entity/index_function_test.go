package entity_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// withEntry returns the board's program with another function for its index.
func (b *board) withEntry(f func(string, *card) (group, order, value string)) []entity.Handler {
	return []entity.Handler{b.handlers[0], b.index.Handle(f)}
}

func upperCaseEntry(id string, c *card) (group, order, value string) {
	return c.Group, c.Order, strings.ToUpper(id)
}

func TestIndexFollowsAChangedFunctionAndItsRollback(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "all")
		b.set("a", card{Group: "g"})
		b.wantList("g", "a")
		s.restart(0, b.withEntry(upperCaseEntry)...)
		advance(time.Second)
		b.wantList("g", "A")
		s.restart(0, b.handlers...)
		advance(time.Second)
		b.wantList("g", "a")
	})
}

func TestIndexFollowsAnyDeploymentInTheKit(t *testing.T) {
	b := newBoard(nil, "all")
	listIn := func(group string) []entity.Handler {
		return b.withEntry(func(id string, _ *card) (string, string, string) { return group, "", id })
	}
	var programs [][]entity.Handler
	for _, group := range []string{"g", "h"} { // only a captured variable differs
		programs = append(programs, listIn(group))
	}
	entitytest.Run(t, programs[0], func(k *entitytest.Kit) {
		b.user = &user{k, k}
		b.set("a", card{Label: "x"})
		b.wantList("g", "a")
		b.must(k.Deploy(programs[1]))
		k.Advance(time.Second)
		b.wantList("g", "")
		b.wantList("h", "a")
	})
}

func TestNewProgramWithTheSameEntriesIsQuiet(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "all")
		b.set("A", card{Group: "g"})
		b.wantList("g", "A")
		sent := s.state.LastSent()
		s.restartWith(func(b *backend) { b.upgrading = true }, b.withEntry(upperCaseEntry)...)
		advance(time.Hour)
		s.wantOverdue()
		s.set(func() { s.upgrading = false })
		advance(time.Minute)
		s.wantFindings("")
		b.wantList("g", "A")
		equal(s, "last send", s.state.LastSent(), sent)
	})
}
