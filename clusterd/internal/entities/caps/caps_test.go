package caps

import "testing"

func TestLimitsOfEachSource(t *testing.T) {
	const step = MaxSends / 8
	task, timer, sends := Counts{Tasks: 1}, Counts{Timers: 1}, Counts{Sends: 2}
	call, stored, own := Origin{}, Origin{Source: Stored}, Origin{Source: OwnSend}
	for name, c := range map[string]struct {
		turn    Turn
		fullest Counts // that admits it
		want    error
	}{
		"task of a call":        {Turn{call, task, false}, Counts{Tasks: 99_999, Finished: 500}, ErrTasks},
		"task of stored work":   {Turn{stored, task, false}, Counts{Tasks: 112_999, Finished: 500}, ErrTasks},
		"task in a full outbox": {Turn{call, task, false}, Counts{Sends: MaxSends + step}, ErrSends},
		"timer of a call":       {Turn{call, timer, false}, Counts{Timers: MaxTimers - 1}, ErrTimers},
		"timer of stored work":  {Turn{own, timer, false}, Counts{Timers: MaxTimers + step - 1}, ErrTimers},
		"sends of a call":       {Turn{call, sends, false}, Counts{Sends: MaxSends - 2}, ErrSends},
		"sends of a deletion":   {Turn{call, sends, true}, Counts{Sends: MaxSends + step - 2}, ErrSends},
		"sends of a timer":      {Turn{stored, sends, false}, Counts{Sends: MaxSends + step - 2}, ErrSends},
		"end of a task":         {Turn{stored, sends, true}, Counts{Sends: 2*MaxSends - 2}, ErrSends},
		"own send":              {Turn{own, sends, false}, Counts{Sends: MaxSends + 6*step - 2}, ErrSends},
		"index updates":         {Turn{own, sends, true}, Counts{Sends: MaxSends + 7*step - 2}, ErrSends},
		"unknown backlog":       {Turn{Origin{ForeignSend, 0}, sends, false}, Counts{Sends: MaxSends + 2*step - 2}, ErrSends},
		"full sender":           {Turn{Origin{ForeignSend, MaxSends + 3*step}, sends, false}, Counts{Sends: MaxSends + 4*step - 2}, ErrSends},
		"overfull sender":       {Turn{Origin{ForeignSend, 9 * MaxSends}, sends, false}, Counts{Sends: 2*MaxSends - 2}, ErrSends},
	} {
		held := c.fullest
		if err := New(0).Check(held, c.turn); err != nil {
			t.Errorf("%s: got %v at the limit", name, err)
		}
		held.Tasks, held.Timers, held.Sends = held.Tasks+1, held.Timers+1, held.Sends+1
		if err := New(0).Check(held, c.turn); err != c.want {
			t.Errorf("%s: got %v above the limit, want %v", name, err, c.want)
		}
	}
}

func TestTurnWithoutNetGrowthIsAlwaysAdmitted(t *testing.T) {
	stored, own := Origin{Source: Stored}, Origin{Source: OwnSend}
	for name, turn := range map[string]Turn{
		"call replaces a timer": {},
		"task finishes":         {stored, Counts{Finished: 1, Sends: 1}, true},
		"outcome starts a task": {own, Counts{Finished: -1}, false},
		"outcome sends":         {own, Counts{Tasks: -1, Finished: -1, Timers: -1, Sends: 1}, false},
		"send is forwarded":     {own, Counts{Sends: 1}, false},
	} {
		if err := New(0).Check(Counts{Tasks: 1e9, Timers: 1e9, Sends: 1e9}, turn); err != nil {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
