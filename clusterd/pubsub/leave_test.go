package pubsub_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

var jobs = pubsub.NewTopic[string]("jobs")

func TestLeaveOfAWorkerLosesNoJob(t *testing.T) {
	for name, slow := range map[string][][2]int{"one slow link": {{2, 3}}, "far sender": {{2, 1}, {2, 3}, {2, 4}, {2, 5}}} {
		for _, via := range []string{"router", "group"} {
			t.Run(name+"/"+via, func(t *testing.T) {
				clustertest.Run(t, 5, hosts, func(k *clustertest.Kit) {
					stays, leaves := record(k, 1, jobs, pubsub.InGroup("g")), record(k, 3, jobs, pubsub.InGroup("g"))
					router, err := pubsub.Router(k.Node(2), "", jobs, actor.RoundRobin)
					must(k, err)
					time.Sleep(5 * time.Second)
					for _, pair := range slow {
						k.Slow(pair[0], pair[1], 50*time.Millisecond)
					}
					const messages = 2000
					time.AfterFunc(500*time.Millisecond, func() { _ = k.Node(3).Close() })
					for range messages {
						if via == "router" {
							router.Tell("job")
						} else {
							must(k, jobs.Publish(k.Node(2), "job"))
						}
						time.Sleep(time.Millisecond)
					}
					time.Sleep(time.Second)
					if got := len(stays.messages()) + len(leaves.messages()); got != messages {
						k.T.Errorf("%d of %d messages arrived", got, messages)
					}
				})
			})
		}
	}
}

func TestLeavingWorkerReceivesJobsQueuedOnItsLink(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		r := record(k, 3, jobs)
		router, err := pubsub.Router(k.Node(2), "", jobs, actor.RoundRobin)
		must(k, err)
		time.Sleep(5 * time.Second)
		k.Slow(2, 3, 50*time.Millisecond)
		for range 100 {
			router.Tell(strings.Repeat(" ", 10_000))
		}
		must(k, k.Node(3).Close())
		if got := len(r.messages()); got != 100 {
			k.T.Errorf("%d of 100 messages arrived", got)
		}
	})
}

func TestRouterUsesLeavingNodeOnlyAsLastResort(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		leaves := record(k, 2, jobs)
		router, err := pubsub.Router(k.Node(1), "", jobs, actor.RoundRobin)
		must(k, err)
		k.Node(2).OnLeave(clusterd.HandedOver, "test", func(context.Context) error {
			wantOnly := func(r *recorder[string]) {
				time.Sleep(100 * time.Millisecond)
				if got, err := actor.Routees(k.T.Context(), router); len(got) != 1 || got[0].String() != r.ref.String() {
					k.T.Errorf("got the routees %v, %v, want %v", got, err, r.ref)
				}
			}
			wantOnly(leaves)
			stays := record(k, 1, jobs)
			wantOnly(stays)
			err := jobs.Unsubscribe(k.Node(1), stays.ref)
			wantOnly(leaves)
			return err
		})
		must(k, k.Node(2).Close())
	})
}

func TestLeavingNodeFinishesItsFanOut(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		r := record(k, 2, prices)
		time.Sleep(5 * time.Second)
		publishPrices(k, 1, 0, 500)
		time.Sleep(10 * time.Millisecond)
		must(k, k.Node(2).Close())
		wantPrices(k, r, 500)
	})
}

// Node 3 is cut off just after it has learned of its removal, so its view has no unreachable member.
func TestListenDoesNotWaitForARejoin(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		for range 2 { // the second rejoin begins with a pause
			k.Settle()
			uid := k.Node(3).Self().UID
			must(k, k.Node(1).Down(k.T.Context(), k.Address(3)))
			for k.Node(3).Self().UID == uid {
				time.Sleep(time.Millisecond)
			}
		}
		k.Split([]int{1, 2}, []int{3})
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Minute)
		defer cancel()
		began := time.Now()
		messages, err := jobs.Listen(ctx, k.Node(3))
		if took := time.Since(began); err != nil || took > time.Second {
			k.T.Fatalf("Listen returned %v after %v, want nil within a second", err, took)
		}
		k.HealAll()
		k.Settle()
		time.Sleep(time.Second)
		must(k, jobs.Publish(k.Node(1), "job"))
		for _, err := range messages {
			must(k, err)
			break
		}
	})
}

func TestRouterOnLeavingNodeLosesNoJob(t *testing.T) {
	clustertest.Run(t, 5, hosts, func(k *clustertest.Kit) {
		r := record(k, 3, jobs)
		router, err := pubsub.Router(k.Node(2), "", jobs, actor.RoundRobin)
		must(k, err)
		time.Sleep(5 * time.Second)
		k.Slow(2, 3, 100*time.Millisecond)
		for range 100 {
			router.Tell("job")
		}
		must(k, k.Node(2).Close())
		time.Sleep(time.Second)
		if got := len(r.messages()); got != 100 {
			k.T.Errorf("%d of 100 messages arrived", got)
		}
	})
}
