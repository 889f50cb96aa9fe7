package entity_test

import (
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

func TestSendOfSlowTurnIsNotLostBehindLaterSends(t *testing.T) {
	onShard(t, func(s *shard) {
		gate := make(chan none)
		s.begin("ada", script(func(c *turn) error { note.Send(c, "eve", "slow"); <-gate; return nil }))
		s.do("bob", func(c *turn) { note.Send(c, "eve", "fast") })
		s.wantNotes("eve", "fast")
		close(gate)
		s.wantNotes("eve", "fast slow")
	})
}

func TestFailingSendDelaysOnlyItsReceiver(t *testing.T) {
	for failures, want := range map[int][2]string{2: {"", "first second"}, 3: {"bob:permanent", "second"}} {
		onShard(t, func(s *shard) {
			flaky := script(func(c *turn) error {
				if failures--; failures >= 0 {
					return errBroken
				}
				return addNote(c, "first")
			})
			s.do("ada", func(c *turn) {
				run.SendOr(c, "bob", flaky, refund)
				note.Send(c, "bob", "second")
				note.Send(c, "eve", "other")
			})
			s.wantNotes("eve", "other")
			s.wantNotes("bob", "")
			advance(5 * time.Second)
			s.wantNotes("ada", want[0])
			s.wantNotes("bob", want[1])
		})
	}
}

func TestManySendsArriveOnceAndInOrder(t *testing.T) {
	onShard(t, func(s *shard) {
		var want []string
		first := stall[*durablepb.Delivery](s, 1)
		s.do("ada", func(c *turn) {
			for i := range 250 {
				want = append(want, fmt.Sprint(i))
				note.Send(c, "bob", want[i])
			}
		})
		(<-first).deliverLosingReply()
		s.restart(0, program()...)
		s.wantNotes("bob", strings.Join(want, " "))
	})
}

func TestRejectionSurvivesLostConfirmationAndStalledDelivery(t *testing.T) {
	onShard(t, func(s *shard) {
		stalled := stall[*durablepb.Delivery](s, 1)
		s.do("ada", func(c *turn) { add.SendOr(c, "bob", -5, refund) })
		delivery := <-stalled
		delivery.deliverLosingReply()
		s.must(s.add("bob", 9))
		s.move()
		delivery.deliver()
		s.wantNotes("ada", "bob:rejected")
		s.wantBalance("bob", 9)
		advance(time.Second)
		equal(s, "unconfirmed sends", s.state.Unconfirmed(), 0)
	})
}

func TestSenderNeverGivesUp(t *testing.T) {
	onShard(t, func(s *shard) {
		stall[*durablepb.Delivery](s, 1)
		s.do("ada", func(c *turn) { add.SendOr(c, "bob", 5, refund) })
		advance(0)
		s.set(func() { s.actor.EndRun(s.progress) })
		advance(24 * time.Hour)
		stalled := stall[*durablepb.Delivery](s, 1000)
		s.move()
		advance(61 * time.Minute)
		s.wantBalance("bob", 0)
		equal(s, "unconfirmed sends", s.state.Unconfirmed(), 1)
		(<-stalled).deliver()
		s.wantBalance("bob", 5)
		s.wantNotes("ada", "")
	})
}

func TestParkedSendIsRetriedOrDiscardedOnce(t *testing.T) {
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { add.Send(c, "bob", -5); add.Send(c, "bob", -5); add.Send(c, "bob", 20) })
		s.restart(48*time.Hour, program()...)
		parked := s.wantParked(2)
		p := parked[0]
		equal(s, "parked send", fmt.Sprintf("%s/%s %s/%s %s(%s) %s", p.FromKind, p.FromID, p.Kind, p.ID, p.Method, p.Request, p.Error),
			"account/ada account/bob add(-5) insufficient_funds: 5 missing")
		advance(time.Second)
		equal(s, "sends that count toward the limit", s.state.Unconfirmed(), 2)

		s.pauseCommits()
		retry := func() error { return p.Retry(s.Context(), s) }
		first, second := background(retry), background(retry)
		s.resumeCommits()
		s.must(<-first)
		s.want(<-second, permanent, "no longer parked")
		s.must(parked[1].Discard(s.Context(), s))
		s.want(parked[1].Retry(s.Context(), s), permanent, "no longer parked")
		s.want(entity.ParkedSend{}.Discard(s.Context(), s), permanent, "")
		s.wantParked(0)
		s.wantBalance("bob", 15)
	})
}

func TestSendToUnknownMethodWaitsForUpgrade(t *testing.T) {
	older := entity.NewCommand[string](entity.Define[account]("account"), "note").Handle(addNote)
	onShard(t, func(s *shard) {
		stall[*durablepb.Delivery](s, 1)
		s.do("ada", func(c *turn) { add.SendOr(c, "bob", 5, refund) })
		s.restart(0, older)
		advance(10 * time.Minute)
		s.restart(0, program()...)
		s.wantBalance("bob", 5)

		// If the method never comes, the send fails. Its fallback is unknown too, so that is parked.
		stall[*durablepb.Delivery](s, 1)
		s.do("ada", func(c *turn) { add.SendOr(c, "bob", 5, refund) })
		for range 2 {
			s.restart(24*time.Hour, older)
			advance(61 * time.Minute)
		}
		s.restart(0, program()...)
		s.must(s.wantParked(1)[0].Retry(s.Context(), s))
		s.wantNotes("ada", "bob:permanent")
		s.wantBalance("bob", 5)
	})
}

func TestOnlyCommittedTurnsPublish(t *testing.T) {
	entitytest.Run(t, program(), func(k *entitytest.Kit) {
		u := &user{k, k}
		for class, err := range map[string]error{succeeded: nil, rejected: errFunds, permanent: errBroken} {
			u.want(run.Call(k.Context(), k, "ada", script(func(c *turn) error { entity.Publish(c, news, "turn"+class); return err })), class, "")
		}
		equal(k, "published", fmt.Sprint(entitytest.Published(k, news)), "[turn]")
	})
}

func TestRefusedSendIsLoggedOnlyIfItStaysDelayed(t *testing.T) {
	older := entity.NewCommand[string](entity.Define[account]("account"), "note").Handle(addNote)
	for refusedFor, want := range map[time.Duration]bool{30 * time.Second: false, 5 * time.Minute: true} {
		var log strings.Builder
		onShard(t, func(s *shard) {
			stall[*durablepb.Delivery](s, 1)
			s.do("ada", func(c *turn) { add.Send(c, "bob", 5) })
			s.logTo = slog.NewTextHandler(&log, nil)
			s.restart(0, older)
			advance(refusedFor)
		})
		if got := regexp.MustCompile(`send is delayed.*no such handler.*remedy=`).MatchString(log.String()); got != want {
			t.Errorf("after %v, got the log %q; want a warning: %t", refusedFor, &log, want)
		}
	}
}
