package entity_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

func TestDueTimerWaitsForHandlerAndPrecedesLaterMessages(t *testing.T) {
	onShard(t, func(s *shard) {
		gate := make(chan none)
		s.do("ada", func(c *turn) { note.After(c, "t", time.Second, "timer") })
		s.begin("ada", waitFor(gate))
		background(func() error { return note.Call(s.Context(), s, "ada", "earlier") })
		advance(2 * time.Second)
		background(func() error { return note.Call(s.Context(), s, "ada", "later") })
		close(gate)
		s.wantNotes("ada", "earlier timer later")
		s.wantBalance("ada", 1)
	})
}

func TestTimersDueInDowntimePrecedeQueriesAndSends(t *testing.T) {
	onShard(t, func(s *shard) {
		slow := script(func(c *turn) error { time.Sleep(time.Second); return addNote(c, "timer") })
		for _, id := range []string{"ada", "bob"} {
			s.do(id, func(c *turn) { run.After(c, "1", time.Minute, slow); run.After(c, "2", time.Minute, slow) })
		}
		s.restart(time.Hour, program()...)
		s.do("eve", func(c *turn) { note.Send(c, "bob", "send") })
		s.wantNotes("ada", "timer timer")
		s.wantNotes("bob", "timer timer send")
	})
}

func TestFailingTimerBacksOffAndCanBeCancelled(t *testing.T) {
	onShard(t, func(s *shard) {
		var seconds []float64
		began := time.Now()
		s.do("ada", func(c *turn) {
			run.After(c, "t", 0, script(func(*turn) error { seconds = append(seconds, time.Since(began).Seconds()); return errBroken }))
		})
		advance(200 * time.Second)
		s.do("ada", func(c *turn) { c.Cancel("t") })
		advance(time.Hour)
		equal(s, "attempts", fmt.Sprint(seconds), "[0 1 3 7 15 31 63 123 183]")
		equal(s, "stored bytes", s.state.Size(), 0)
	})
}

func TestRejectionEndsTimerOrTick(t *testing.T) {
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { add.After(c, "once", 0, -10); add.Every(c, "tick", time.Hour, -1) })
		advance(90 * time.Minute)
		s.must(s.add("ada", 100))
		advance(time.Hour)
		s.wantBalance("ada", 99)
	})
}

// sleepAndReturn returns a script that takes d, unless it is cancelled.
func sleepAndReturn(d time.Duration, err error) int {
	return script(func(c *turn) error {
		select {
		case <-time.After(d):
		case <-c.Done():
		}
		return err
	})
}

func TestSlowTicksStarveNeitherCallsNorQueries(t *testing.T) {
	onShard(t, func(s *shard) {
		slow := sleepAndReturn(time.Second, nil)
		s.do("ada", func(c *turn) { run.Every(c, "1", time.Millisecond, slow); run.Every(c, "2", time.Millisecond, slow) })
		advance(100 * time.Millisecond)
		waiting := []chan error{background(func() error { return s.add("ada", 1) })}
		for range 30 {
			waiting = append(waiting, background(func() error { return errOf(get.Call(s.Context(), s, "ada", none{})) }))
			advance(400 * time.Millisecond)
		}
		equal(s, "answered calls", len(waiting[0]), 1)
		for _, done := range waiting {
			s.must(<-done)
		}
	})
}

func TestSlowFailingTimersDoNotStarveOthers(t *testing.T) {
	onShard(t, func(s *shard) {
		slow := sleepAndReturn(time.Minute, errBroken)
		s.do("ada", func(c *turn) {
			run.After(c, "1", 0, slow)
			run.After(c, "2", 0, slow)
			add.After(c, "3", time.Minute, 1)
		})
		advance(10 * time.Minute)
		equal(s, "timers left", s.state.TimerCount(), 2)
	})
}

func TestRepeatingTimerKeepsItsPhaseAndMergesMissedTicks(t *testing.T) {
	onShard(t, func(s *shard) {
		tick := script(func(c *turn) error {
			defer time.Sleep(time.Minute)
			return addNote(c, time.Now().UTC().Format("15:04"))
		})
		for range 3 {
			s.do("ada", func(c *turn) { run.Every(c, "tick", time.Hour, tick) })
			advance(50 * time.Minute)
		}
		s.restart(3*time.Hour, program()...)
		advance(time.Hour)
		s.wantNotes("ada", "01:00 02:00 05:30 06:00")
	})
}

func TestCronAcrossDaylightSaving(t *testing.T) {
	for _, c := range []struct{ schedule, zone, from, want string }{ // times are UTC, in 2000
		{"30 2 * * *", "Europe/Paris", "03-25T00:00", "25T01:30 26T01:30 27T00:30"},
		{"30 2 * * *", "Europe/Paris", "10-28T00:00", "28T00:30 29T00:30 30T01:30"},
		{"30 2 * * *", "Europe/Paris", "03-26T00:45", "26T01:30 27T00:30"},
		{"30 2 * * *", "Europe/Paris", "10-29T00:15", "29T00:30 30T01:30"},
		{"0 2 29 10 *", "Europe/Paris", "10-01T00:00", "29T00:00"},
		{"30 * * * *", "Europe/Paris", "10-29T00:00", "29T00:30 29T01:30 29T02:30"},
		{"30 * * * *", "Europe/Paris", "03-26T00:00", "26T00:30 26T01:30 26T02:30"},
		{"30 2 * * *", "America/New_York", "04-01T00:00", "01T07:30 02T07:30 03T06:30"},
		{"30 1 * * *", "America/New_York", "10-28T00:00", "28T05:30 29T05:30 30T06:30"},
		{"@daily", "America/Sao_Paulo", "10-07T00:00", "07T03:00 08T03:00 09T02:00"},
		{"0 0 * * SUN", "America/Sao_Paulo", "10-02T00:00", "08T03:00 15T02:00"},
		{"15 2 * * *", "Australia/Lord_Howe", "08-25T00:00", "25T15:45 26T15:45 27T15:15"},
		{"0 12 * * *", "Australia/Lord_Howe", "08-26T00:00", "26T01:30 27T01:00 28T01:00"},
		{"0 0 4 * MON", "UTC", "01-01T00:00", "03T00:00 04T00:00 10T00:00"},
	} {
		t.Run(c.schedule+" "+c.zone+" "+c.from, func(t *testing.T) {
			onShard(t, func(s *shard) {
				from, err := time.Parse("2006-01-02T15:04", "2000-"+c.from)
				s.must(err)
				advance(time.Until(from))
				tick := script(func(t *turn) error {
					if len(t.State.Notes) == strings.Count(c.want, " ") {
						t.Cancel("tick")
					}
					return addNote(t, time.Now().UTC().Format("02T15:04"))
				})
				s.do("ada", func(t *turn) { run.Cron(t, "tick", c.schedule, c.zone, tick) })
				advance(40 * 24 * time.Hour)
				s.wantNotes("ada", c.want)
			})
		})
	}
}

func TestCronSearchesAcrossLeapYears(t *testing.T) {
	now := time.Date(2096, 3, 1, 0, 0, 0, 0, time.UTC)
	next, err := typed.NextTick(&durablepb.Schedule{Cron: "0 12 29 2 *", Zone: "Europe/Paris"}, now, now)
	equal(t, "next tick", fmt.Sprint(next.UTC(), err), "2104-02-29 11:00:00 +0000 UTC <nil>")
}

func TestJobFollowsChangesOfProgram(t *testing.T) {
	var planned registry[string]
	job := func(schedule string) entity.Handler {
		return entity.Job("report", schedule, "Europe/Paris", func(_ *entity.Attempt, at time.Time) error {
			planned.add(at.Format("02T15"))
			time.Sleep(90 * time.Minute)
			return nil
		})
	}
	onShardWith(t, entity.Config{}, []entity.Handler{job("0 3,4,5 * * *")}, func(s *shard) {
		advance(24 * time.Hour)
		s.restart(0, job("0 9 * * *"))
		advance(24 * time.Hour)
		s.restart(31 * time.Hour)
		equal(s, "timers within a day of the missed run", s.state.TimerCount(), 1)
		advance(2 * time.Hour)
		equal(s, "runs", fmt.Sprint(planned.all), "[01T03 01T05 02T09]")
		equal(s, "stored bytes", s.state.Size(), 0)
	})
}

func TestEditedJobKeepsItsDueRun(t *testing.T) {
	for _, c := range []struct {
		schedule, zone string
		downtime       time.Duration
		want           string
	}{
		{"5 0 1,15 * *", "UTC", 6 * time.Minute, "[01T00:05 15T00:05]"},
		{"5 0 1,15 * *", "UTC", 15 * 24 * time.Hour, "[01T00:05]"},
		{"5 0 1 * *", "Europe/Paris", 6 * time.Minute, "[01T00:05]"},
		{"5 0 15 * *", "UTC", 4 * time.Minute, "[15T00:05]"},
	} {
		var planned registry[string]
		report := func(_ *entity.Attempt, at time.Time) error { planned.add(at.UTC().Format("02T15:04")); return nil }
		onShardWith(t, entity.Config{}, []entity.Handler{entity.Job("report", "5 0 1 * *", "UTC", report)}, func(s *shard) {
			s.restart(c.downtime, entity.Job("report", c.schedule, c.zone, report))
			advance(15 * 24 * time.Hour)
			equal(s, fmt.Sprint("runs of ", c), fmt.Sprint(planned.all), c.want)
		})
	}
}

func TestDueTickPrecedesCallThatChangesItsSchedule(t *testing.T) {
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { note.Every(c, "tick", time.Hour, "hourly") })
		s.restart(90*time.Minute, program()...)
		s.do("ada", func(c *turn) { note.Every(c, "tick", 24*time.Hour, "daily") })
		advance(25 * time.Hour)
		s.wantNotes("ada", "hourly daily")
	})
}

func TestLateCallOvertakesOnlyTimerThatMissesItsDeadline(t *testing.T) {
	for timeout, want := range map[time.Duration]string{0: "bid close", 2 * time.Minute: "close bid", -1: "close bid"} {
		onShardWith(t, entity.Config{TurnTimeout: timeout}, program(), func(s *shard) {
			closeAuction := script(func(c *turn) error { time.Sleep(80 * time.Second); return addNote(c, "close") })
			s.do("ada", func(c *turn) { run.After(c, "close", 0, closeAuction) })
			advance(40 * time.Second)
			s.must(note.Call(s.Context(), s, "ada", "bid"))
			advance(5 * time.Minute)
			s.wantNotes("ada", want)
		})
	}
}
