package meter

import (
	"math"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func call(m *Method, id string, took time.Duration) {
	if c, measured := m.Begin(); measured {
		defer c.End(id)
	}
	time.Sleep(took)
}

func TestRankingAmongAMillionEntities(t *testing.T) {
	var r ranking
	get := New("n1").Kind("cart").Method("get")
	for i := range 1_000_000 {
		r.add(0, entry{method: get, id: strconv.Itoa(i), calls: 1, took: time.Duration(i * 1999 % 1_000_000)})
		if i >= 500_000 && i%200 == 0 { // the tables have long been full
			r.add(0, entry{method: get, id: "hot", calls: 1})
		}
	}
	all := r.read(0)
	if n, limit := len(all.Busiest)+len(all.Slowest), 2*ways*len(r); n > limit {
		t.Errorf("got %d entries, want at most %d", n, limit)
	}
	var top inspect.Activity
	top.Merge(all)
	if got := top.Busiest[0]; got.ID != "hot" || got.Rate < 2400 || got.Rate > 2500 || top.Busiest[1].Rate != 1 {
		t.Errorf("got %+v, want hot with nearly 2500 calls, then one call", top.Busiest[:2])
	}
	for i, got := range top.Slowest {
		if want := time.Duration(999_999 - i); got.Seconds != want.Seconds() {
			t.Errorf("slowest %d: got %+v, want %v", i, got, want)
		}
	}
}

// The entity has neither many calls nor the longest one.
func TestRankingByTotalTime(t *testing.T) {
	var r ranking
	tick := New("n1").Kind("match").Method("tick")
	for i := range 100_000 {
		r.add(0, entry{method: tick, id: strconv.Itoa(i % 2000), calls: 1, took: 100 * time.Microsecond})
		if i%10_000 == 0 {
			r.add(0, entry{method: tick, id: "heavy", calls: 1, took: 70 * time.Millisecond})
			r.add(0, entry{method: tick, id: "stalled" + strconv.Itoa(i), calls: 1, took: 200 * time.Millisecond})
		}
	}
	var top inspect.Activity
	top.Merge(r.read(0))
	if got := top.Costliest[0]; got.ID != "heavy" || got.Share < 0.6 || got.Share > 0.71 {
		t.Errorf("got %+v, want heavy with 0.7 s", top.Costliest[:2])
	}
}

func TestSamplingIsUnbiasedAndEndsWithTheBurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := New("n1").Kind("cart")
		get, rare := k.Method("get"), k.Method("rare")
		const n = 1_000_000
		for range n {
			call(get, "a", 0)
		}
		burst := get.Total().Calls
		if math.Abs(float64(burst)-n) > n/10 { // twelve standard deviations
			t.Errorf("got %d calls, want about %d", burst, n)
		}
		call(rare, "a", 2*time.Second)
		call(get, "a", 0)
		if a, b := rare.Total().Calls, get.Total().Calls-burst; a != 1 || b != 1 {
			t.Errorf("got %d rare calls and %d after the burst, want 1 and 1", a, b)
		}
	})
}

func TestActivityCoversTheLastMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := New("n1")
		get := m.Kind("cart").Method("get")
		for range 399 {
			call(get, "a", 50*time.Millisecond)
		}
		call(get, "b", 20050*time.Millisecond)
		get.Failed()
		got := m.Activity().Methods[0]
		if got.Rate != 10 || got.Failed != 1 || math.Abs(got.Mean-0.1) > 1e-9 || got.P99 < 0.05 || got.P99 > 0.1 || got.Max != 20.05 {
			t.Errorf("got %+v", got)
		}
		time.Sleep(time.Minute)
		if a := m.Activity(); len(a.Methods)+len(a.Busiest)+len(a.Slowest) > 0 || get.Total().Calls != 400 {
			t.Errorf("after an idle minute: got %+v and %d calls in total", a, get.Total().Calls)
		}
	})
}

func TestMethodNames(t *testing.T) {
	type wrapper struct{ proto.Message }
	k := New("n1").Kind("cart")
	for want, msg := range map[string]any{"google.protobuf.BoolValue": wrapperspb.Bool(true), "int": 1, "<nil>": nil, "meter.wrapper": &wrapper{}} {
		if got := k.MethodOf(msg).Name; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for i := range 10 * maxMethods {
		k.Method(strconv.Itoa(i))
	}
	if got := len(k.Methods()); got != maxMethods+1 {
		t.Errorf("got %d methods, want %d", got, maxMethods+1)
	}
}

func waitForBank(done chan struct{}) { <-done }
func waitForDisk(done chan struct{}) { <-done }

func TestAddStacksFindsEachHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		done := make(chan struct{})
		defer close(done)
		a, b := new(int), new(int)
		go Run(a, func() { waitForBank(done) })
		go Run(b, func() { waitForDisk(done) })
		synctest.Wait()
		handlers := []inspect.Handler{{Marker: Marker(a)}, {Marker: Marker(b)}, {Marker: Marker(t)}}
		AddStacks(handlers)
		for i, want := range []string{"waitForBank", "waitForDisk", "no stack was found"} {
			if got := handlers[i].Stack; !strings.Contains(got, want) || strings.Count(got, "waitFor") > 1 {
				t.Errorf("got %s, want only %s", got, want)
			}
		}
	})
}

// BenchmarkCall measures what the meter adds to each message of a busy method.
func BenchmarkCall(b *testing.B) {
	k, msg := New("n1").Kind("cart"), wrapperspb.Bool(true)
	for b.Loop() {
		Run(k, func() {
			if c, measured := k.MethodOf(msg).Begin(); measured {
				c.End("a")
			}
		})
	}
}

// BenchmarkAddStacks measures a dump of nearly as many goroutines as are allowed.
func BenchmarkAddStacks(b *testing.B) {
	done := make(chan struct{})
	defer close(done)
	for range maxGoroutines - 100 {
		go Run(b, func() { waitForBank(done) })
	}
	for b.Loop() {
		AddStacks([]inspect.Handler{{Marker: Marker(b)}})
	}
}
