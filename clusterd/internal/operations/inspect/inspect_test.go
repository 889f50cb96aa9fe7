package inspect

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestMovedEntityIsRankedOnce(t *testing.T) {
	before, after := Ref{"cart", "a", "n1"}, Ref{"cart", "a", "n2"}
	var a Activity
	a.Merge(Activity{Busiest: []Busy{{before, 10, 5}}, Slowest: []Slow{{before, "add", 7}}})
	a.Merge(Activity{Busiest: []Busy{{after, 30, 1}}, Slowest: []Slow{{after, "get", 2}}})
	if !slices.Equal(a.Busiest, []Busy{{after, 40, 2}}) || !slices.Equal(a.Slowest, []Slow{{before, "add", 7}}) {
		t.Errorf("got %+v and %+v", a.Busiest, a.Slowest)
	}
}

func TestBacklogCountsAllAndKeepsTheWorst(t *testing.T) {
	var b Backlog
	for i := range 1000 {
		b.AddHandler(Handler{ID: strconv.Itoa(i), Seconds: float64(i * 7 % 1000)})
	}
	if b.StuckCount != 990 || len(b.Stuck) != MaxRows || b.Stuck[0].Seconds != 999 || b.Stuck[MaxRows-1].Seconds != 1000-MaxRows {
		t.Errorf("got %+v", b)
	}
}

func TestUnreadableStateBecomesANote(t *testing.T) {
	for want, read := range map[string]func() (any, error){
		"panic: boom":      func() (any, error) { panic("boom") },
		"unsupported type": func() (any, error) { return make(chan int), nil },
	} {
		var c Contents
		if c.SetState(read); c.State != nil || !strings.Contains(strings.Join(c.Notes, ""), want) {
			t.Errorf("got %+v, want a note with %q", c, want)
		}
	}
}
