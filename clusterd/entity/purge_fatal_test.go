package entity_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/store"
)

func TestPurgeRemovesASendThatCrashedItsReceiver(t *testing.T) {
	var disk store.Memory
	onCluster(t, 1, func(int) clusterd.Config { return hostOn(&disk, program()) }, func(c *cluster) {
		sender, receiver, d := typed.ShardEntity(0, 2), typed.ShardEntity(1, 2), newDefect()
		c.do(sender, func(c *turn) { run.Send(c, receiver, script(d.inTurn)) })
		for range 5 {
			<-d.crashes
			c.Kill(1)
			c.Restart(1)
			c.user.Caller = c.Node(1)
		}
		advance(time.Minute)
		equal(c, "sender", c.wantParked(1)[0].FromID, sender)
		c.wantAlert(health.WorkFatal, "send to account.run")
		c.must(accounts.Purge(c.Context(), c, sender))
		c.wantParked(0)
		c.wantAlert(health.WorkFatal, "")
	})
}

func TestSendThatCrashedItsReceiverKeepsItsFallback(t *testing.T) {
	senders := entity.Define[int]("sender")
	send, undo := entity.NewCommand[int](senders, "send"), entity.NewFallback[int](senders, "undo")
	var failures registry[error]
	handlers := append(program(),
		send.Handle(func(c *entity.Context[int], i int) error { run.SendOr(c, "ada", i, undo); return nil }),
		undo.Handle(func(_ *entity.Context[int], f entity.FailedSend[int]) error { failures.add(f.Err); return nil }))
	onShardWith(t, entity.Config{MaxCrashes: 3}, handlers, func(s *shard) {
		d := newDefect()
		s.must(send.Call(s.Context(), s, "a", script(func(c *turn) error { _ = d.strike(c); return errFunds })))
		for range 3 {
			<-d.crashes
			s.restart(time.Second, handlers...)
		}
		advance(time.Minute)
		s.restart(0, handlers...)
		s.wantAlert(health.WorkFatal, "is parked: send to account.run")
		equal(s, "fallbacks while the send is parked", len(failures.all), 0)
		d.fixed.Store(true)
		s.must(s.wantParked(1)[0].Retry(s.Context(), s))
		s.wantParked(0)
		equal(s, "fallbacks after its rejection", len(failures.all), 1)
	})
}
