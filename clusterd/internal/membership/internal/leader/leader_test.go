package leader

import (
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// candidates reads members such as "a b- c!" from a line: - is unreachable, ! is going, !! is
// removed, ~ has no vote, > is leaving. All have the role r, b to z also the role s.
func candidates(text string) *Candidates {
	c := &Candidates{View: &memberstate.View{}}
	has := func(sign string) func(member.Node) bool {
		return func(n member.Node) bool {
			return strings.Contains(text, n.Address+sign)
		}
	}
	for word := range strings.FieldsSeq(text) {
		e := member.Entry{Address: word[:1], UID: 1, Status: member.Up, Info: member.Info{Roles: []string{"r"}}}
		if word[:1] != "a" {
			e.Info.Roles = append(e.Info.Roles, "s")
		}
		if strings.HasSuffix(word, ">") {
			e.Status = member.Leaving
		}
		e.Info.Voteless = strings.HasSuffix(word, "~")
		c.View.Members = append(c.View.Members, e)
	}
	unreachable := has("-")
	c.Reachable = func(n member.Node) bool { return !unreachable(n) }
	c.RemovalPending, c.Removed = has("!"), has("!!")
	return c
}

func TestLeader(t *testing.T) {
	for _, test := range []struct{ members, leader, roles, monitors string }{
		{"a b c d", "a", "r=a s=b", "a b c"},
		{"a- b c d", "b", "r=b s=b", "b c d"},
		{"a! b c", "b", "r=b s=b", "a b c"},
		{"a! b!", "a", "r=a s=b", "a b"},
		{"a!! b!", "b", "r=a s=b", "a b"},
		{"a~ b c", "b", "r=a s=b", "b c"},
		{"a~ b- c~", "a", "r=a s=c", "a c"},
		{"a> b> c", "a", "r=a s=b", "c"},
		{"a- b-", "", "", ""},
	} {
		c := candidates(test.members)
		if got := c.Leader().Address; got != test.leader {
			t.Errorf("%s: %q leads, want %q", test.members, got, test.leader)
		}
		var roles, monitors []string
		for _, r := range c.OfRoles() {
			roles = append(roles, r.Role+"="+r.Leader)
		}
		for _, n := range c.Monitors() {
			monitors = append(monitors, n.Address)
		}
		if want := strings.Fields(test.roles); !slices.Equal(roles, want) {
			t.Errorf("%s: roles are led by %v, want %v", test.members, roles, want)
		}
		if want := strings.Fields(test.monitors); !slices.Equal(monitors, want) {
			t.Errorf("%s: monitors are %v, want %v", test.members, monitors, want)
		}
	}
}
