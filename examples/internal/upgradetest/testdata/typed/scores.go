package main

import (
	"context"
	"log"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/saved"
	"github.com/pando-go/pando/remote"
)

const (
	saveInterval = 100 * time.Millisecond
	restAfter    = time.Second
	restingDelay = 2 * time.Second // of a timer that outlasts its instance
)

// score numbers the asks of an in-memory entity. Each passes its number to a timer.
type score struct{ Asks, TimerSum int }

type (
	// raise counts an ask, and sets a timer. The reply is the score, as for any other message.
	raise struct{ Delay time.Duration }
	// bonus is the message of that timer.
	bonus struct{ Number int }
)

var (
	_ = remote.RegisterType[score]("typed.Score")
	_ = remote.RegisterType[raise]("typed.Raise")
	_ = remote.RegisterType[bonus]("typed.Bonus")

	savedScores   = entity.Define[score]("saved-score")
	getSavedScore = entity.NewQuery[entity.None, score](savedScores, "get")
	scoreHandlers = append(saved.Handlers(savedScores), getSavedScore.Handle(func(s *score, _ entity.None) (score, error) { return *s, nil }))
)

type scorer struct{ sharding.Movable[score] }

func newScorer(string) actor.Behavior[any] { return new(scorer) }

func (s *scorer) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case bonus:
		s.State.TimerSum += m.Number
		return nil
	case raise:
		s.State.Asks++
		c.After(m.Delay, bonus{s.State.Asks})
	}
	c.Reply(s.State)
	return nil
}

// scoreServices host a kind whose states survive only by moving, and a saved kind.
func scoreServices() []clusterd.Service {
	return []clusterd.Service{
		sharding.Host(actor.NewKind("plain", newScorer)),
		sharding.Host(actor.NewKind("saved", newScorer), saved.Every(savedScores, saveInterval), sharding.PassivateAfter(restAfter)),
	}
}

// player is the only caller of one in-memory entity.
type player struct {
	via      entity.Caller
	kind, id string
	asks     int
}

func (p *player) ask(m any) score {
	s, err := actor.Ask[score](context.Background(), actor.EntityRef[any](p.via.System(), p.kind, p.id).With(m).Within(patience))
	if err != nil {
		log.Fatalf("ask %s/%s: %v", p.kind, p.id, err)
	}
	return s
}

func (p *player) raise(delay time.Duration) {
	p.asks++
	if got := p.ask(raise{delay}).Asks; got != p.asks {
		log.Fatalf("%s/%s: got ask number %d, want %d", p.kind, p.id, got, p.asks)
	}
}

// check waits until each timer has fired once. It reads a saved entity's copy, so only a timer can start that entity.
func (p *player) check() {
	want := score{p.asks, p.asks * (p.asks + 1) / 2}
	if p.kind == "saved" {
		await(p.via, getSavedScore, p.id, want)
		return
	}
	for start := time.Now(); ; time.Sleep(callPause) {
		got := p.ask("read")
		if got == want {
			return
		}
		if time.Since(start) > patience {
			log.Fatalf("%s/%s: got %+v, want %+v", p.kind, p.id, got, want)
		}
	}
}
