package delays

import (
	"math"
	"strconv"
	"strings"
	"testing"
	"time"
)

var start = time.Unix(1e9, 0)

const never = -1

func TestWhenFailingWorkIsOverdue(t *testing.T) {
	for name, c := range map[string]struct {
		failure  Failure
		failures int
		want     time.Duration
	}{
		"repeated failures":             {Failure{Pause: time.Minute}, 100, 10 * time.Minute},
		"early failures":                {Failure{Pause: time.Minute}, 10, never},
		"a brief failure of old work":   {Failure{Age: time.Hour, Pause: time.Second}, 10, never},
		"lasting failures of old work":  {Failure{Age: time.Hour, Pause: time.Second}, 100, 30 * time.Second},
		"a long attempt that fails":     {Failure{Age: time.Hour, Took: time.Hour}, 1, 0},
		"work from the future":          {Failure{Age: -time.Hour, Pause: time.Minute}, 100, 10 * time.Minute},
		"a requested pause":             {Failure{Age: time.Hour, Pause: time.Hour, Requested: true}, 2, never},
		"the longest possible pause":    {Failure{Pause: math.MaxInt64, Requested: true}, 1, never},
		"requested pauses that persist": {Failure{Pause: time.Minute, Requested: true}, 100, 11 * time.Minute},
	} {
		var d Delay
		got, now := time.Duration(never), start
		for range c.failures {
			d.Fail(c.failure, now)
			if got == never && d.Overdue(now) {
				got = now.Sub(start)
			}
			now = now.Add(c.failure.Pause)
		}
		if later := d.Overdue(now.Add(time.Hour)); got != c.want || later != (c.want != never) {
			t.Errorf("%s: got overdue after %v, and an hour later %t; want %v", name, got, later, c.want)
		}
	}
}

func TestWhenWaitingWorkIsOverdue(t *testing.T) {
	for want, w := range map[time.Duration]Wait{10 * time.Minute: {}, 7 * time.Minute: {Age: 3 * time.Minute}, time.Hour: {Patience: time.Hour}} {
		var d Delay
		d.Wait(w, start)
		d.Wait(w, start.Add(time.Minute))
		if d.Overdue(start.Add(want-1)) || !d.Overdue(start.Add(want)) {
			t.Errorf("%+v: got overdue after %v, want %v", w, d.overdueAt.Sub(start), want)
		}
	}
}

func TestReason(t *testing.T) {
	var d Delay
	for _, c := range []struct {
		failure Failure
		want    string
	}{
		{Failure{Error: "a"}, "retrying, 1 attempt: a"},
		{Failure{Error: "b", Pause: time.Millisecond}, "retrying, 2 attempts, next in 1 s: b"},
		{Failure{Error: "c", Pause: time.Hour}, "retrying, 3 attempts, next in 60 min: c"},
		{Failure{Error: strings.Repeat("€", 1000)}, "retrying, 4 attempts: " + strings.Repeat("€", 170) + "..."},
	} {
		d.Fail(c.failure, start)
		if got := d.Reason(start); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestLedgerForgets(t *testing.T) {
	var l Ledger
	l.Fail(Key{Name: "finished"}, Failure{}, start)
	l.Wait(Key{Name: "expired"}, Wait{TTL: time.Hour}, start)
	l.Forget(Key{Name: "finished"})
	l.Visit(start.Add(time.Hour), func(d *Delay) { t.Errorf("got %q, want nothing", d.Name) })
	if !l.Empty() {
		t.Error("the ledger is not empty")
	}
}

func TestFullLedgerKeepsTheOldestWork(t *testing.T) {
	var l Ledger
	for i := range maxDelays + 1 {
		l.Fail(Key{Name: strconv.Itoa(i)}, Failure{}, start)
	}
	if first, last := l.Has(Key{Name: "0"}), l.Has(Key{Name: strconv.Itoa(maxDelays)}); !first || last {
		t.Errorf("got the first: %t, and the last: %t; want only the first", first, last)
	}
}

func TestWaitingWorkIsFailingOnlyIfItIsAJob(t *testing.T) {
	for class, want := range map[Class]bool{Job: true, Task: false, Send: false, Limit: false} {
		d := Delay{Class: class}
		d.Wait(Wait{}, start)
		if got := d.Failing(start); got != want {
			t.Errorf("%s: got %v, want %v", class, got, want)
		}
	}
}
