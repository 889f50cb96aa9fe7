package embedded_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/remote"
)

func TestNewKindAndMethodAreRetriedUntilAllNodesHaveThem(t *testing.T) {
	_, old := storing(1)
	_, next := storing(1, "move")
	move := entity.NewCommand[entity.None](entity.Define[int]("card"), "move")
	open := entity.NewCommand[entity.None](entity.Define[int]("board"), "open")
	misspelled := entity.NewCommand[entity.None](entity.Define[int]("card"), "mvoe")
	next = append(next, open.Handle(func(*entity.Context[int], entity.None) error { return nil }))
	runRollout(t, old, func(r *rollout) {
		listener, dial := r.ClientNetwork("client:1")
		r.must(listener.Close())
		outside, err := client.Connect(r.T.Context(), client.Config{Name: "test", Nodes: []string{r.Address(1)}, Transport: remote.Config{Dial: dial}})
		r.must(err)
		defer outside.Close()
		callAll := func(command entity.Command[entity.None, int], timeout time.Duration) (all error) {
			for _, via := range []entity.Caller{r.Node(3), outside} {
				for shard := range rolloutShards {
					ctx, cancel := context.WithTimeout(r.T.Context(), timeout)
					all = errors.Join(all, command.Call(ctx, via, typed.ShardEntity(shard, rolloutShards), entity.None{}))
					cancel()
				}
			}
			return all
		}

		r.deploy(3, next, "")
		err = errors.Join(callAll(move, 100*time.Millisecond), callAll(open, 100*time.Millisecond))
		if errors.Is(err, entity.ErrPermanent) || !errors.Is(err, entity.ErrRetryable) {
			r.T.Fatalf("beside old nodes: got %v, want retries", err)
		}
		pending := make(chan error, 1)
		go func() { pending <- callAll(move, time.Minute) }()
		r.deploy(2, next, "")
		r.deploy(1, next, "")
		r.must(<-pending)
		err = callAll(misspelled, time.Minute)
		if !errors.Is(err, entity.ErrPermanent) || errors.Is(err, entity.ErrRetryable) {
			r.T.Errorf("after the deployment: got %v, want permanent errors", err)
		}
	})
}

func TestRenameWaitsForTheProgramWithTheFormerField(t *testing.T) {
	_, old := storing(oneOwner{})
	_, renamed := storing(struct{ Assignee string }{})
	runRollout(t, old, func(r *rollout) { r.deploy(3, renamed, `lost "Owner" and gained "Assignee"`) })
}
