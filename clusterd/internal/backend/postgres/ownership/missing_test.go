package ownership

import (
	"testing"
	"time"
)

func TestMissing(t *testing.T) {
	const grace = 3 * time.Second
	host := func(address string, uid uint64) Host { return Host{Address: address, UID: uid} }
	a, b, c := host("a", 1), host("b", 1), host("c", 1)
	for name, tt := range map[string]struct {
		views   [][]Host // numbered from 1, a second apart
		renewed uint64
		want    bool
	}{
		"no change":                   {[][]Host{{a, b}, {a, b}}, 0, false},
		"a join":                      {[][]Host{{a}, {a, b}}, 0, false},
		"a leave":                     {[][]Host{{a, b}, {a, {b.Node, true}}, {a}}, 0, false},
		"a removal":                   {[][]Host{{a, b}, {a}}, 0, true},
		"a renewal before it":         {[][]Host{{a, b}, {a}}, 1, true},
		"a renewal after it":          {[][]Host{{a, b}, {a}}, 2, false},
		"a renewal between two":       {[][]Host{{a, b, c}, {a, b}, {a}}, 2, true},
		"the host returns":            {[][]Host{{a, b}, {a}, {a, host("b", 2)}}, 0, false},
		"one of two hosts returns":    {[][]Host{{a, b, c}, {a}, {a, host("b", 2)}}, 0, true},
		"another host joins after it": {[][]Host{{a, b}, {a}, {a, c}}, 0, true},
	} {
		var m Missing
		var previous []Host
		start := time.Unix(1000, 0)
		for i, hosts := range tt.views {
			m.SetView(start.Add(time.Duration(i)*time.Second), uint64(i+1), previous, hosts)
			previous = hosts
		}
		m.Renewed(tt.renewed)
		removedAt := start.Add(time.Second)
		if early, late := m.Overdue(removedAt.Add(grace), grace), m.Overdue(removedAt.Add(grace+1), grace); early || late != tt.want {
			t.Errorf("%s: overdue is %t within the grace period and %t after it, want false and %t", name, early, late, tt.want)
		}
	}
}
