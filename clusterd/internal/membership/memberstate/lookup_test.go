package memberstate

import (
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/seedjoin/member"
)

func view(numbers ...uint64) *View {
	v := &View{Number: 1, NextUp: 100}
	for i, n := range numbers {
		v.Members = append(v.Members, member.Entry{Address: "h:" + string(rune('1'+i)), UID: n, Status: member.Up, UpNumber: n})
	}
	return v
}

func TestViewLookup(t *testing.T) {
	v := view(1, 2, 3)
	v.Members[2].Status = member.Exiting
	v.Removed = []Tombstone{{member.Node{Address: "h:9", UID: 7}, 1, member.CauseLeft}}
	if got := v.Find(member.Node{Address: "h:2", UID: 2}); got == nil || got.UID != 2 {
		t.Errorf("Find: got %v, want the second member", got)
	}
	if got := v.Find(member.Node{Address: "h:2", UID: 9}); got != nil {
		t.Errorf("Find of another incarnation: got %v, want none", got)
	}
	if got := v.Voters(); got != 2 {
		t.Errorf("Voters: got %d, want 2", got)
	}
	if v.Votes(member.Node{Address: "h:3", UID: 3}) {
		t.Error("Votes: an exiting member votes")
	}
	for n, want := range map[member.Node]bool{ // order: each entry is checked by itself
		{Address: "h:9", UID: 7}: true, {Address: "h:9", UID: 6}: true, {Address: "h:9", UID: 8}: false, {Address: "h:1", UID: 1}: false, {Address: "h:2", UID: 1}: true, {Address: "h:8", UID: 1}: false,
	} {
		if got := v.WasRemoved(n); got != want {
			t.Errorf("WasRemoved(%s): got %t, want %t", n, got, want)
		}
	}
}

func TestBeside(t *testing.T) {
	a, b := view(1, 2, 3, 4), view(1, 9, 3, 4, 5)
	a.Members = slices.Delete(a.Members, 2, 3) // h:3
	b.Members = slices.Delete(b.Members, 0, 1) // h:1
	var got []string
	for x, y := range Beside(a, b) {
		pair := ""
		for _, e := range []*member.Entry{x, y} {
			if e == nil {
				pair += " -"
			} else {
				pair += " " + e.Node.String()
			}
		}
		got = append(got, pair)
	}
	if want := []string{" h:1#1 -", " h:2#2 h:2#9", " - h:3#3", " h:4#4 h:4#4", " - h:5#5"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestViewValidate(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(*View)
		want  string // "" = valid
	}{
		{"good", func(v *View) {}, ""},
		{"no number", func(v *View) { v.Number = 0 }, "number"},
		{"no voter", func(v *View) { v.Members = nil }, "voter"},
		{"joining member", func(v *View) { v.Members[0].Status = member.Joining }, "joining"},
		{"out of order", func(v *View) { v.Members[0], v.Members[1] = v.Members[1], v.Members[0] }, "order"},
		{"no UID", func(v *View) { v.Members[0].UID = 0 }, "UID"},
		{"upNumber too high", func(v *View) { v.Members[0].UpNumber = 100 }, "upNumber"},
		{"tombstone of the future", func(v *View) { v.Removed = []Tombstone{{member.Node{Address: "z:1", UID: 1}, 2, member.CauseLeft}} }, "removed"},
		{"tombstone of a member", func(v *View) { v.Removed = []Tombstone{{member.Node{Address: "h:1", UID: 1}, 1, member.CauseLeft}} }, "both"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := view(1, 2, 3)
			c.spoil(v)
			err := v.Validate()
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want an error with %q", err, c.want)
			}
		})
	}
	if err := (*View)(nil).Validate(); err == nil {
		t.Error("a nil view is valid")
	}
}
