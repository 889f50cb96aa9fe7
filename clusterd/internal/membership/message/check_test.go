package message

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

func TestCheck(t *testing.T) {
	node := member.Node{Address: "a:1", UID: 1}
	view := &memberstate.View{Number: 2, NextUp: 2, Members: []member.Entry{{Node: node, Status: member.Up, UpNumber: 1}}}
	term := memberstate.Term{Counter: 1, Leader: node}
	many := make([]member.Node, MaxFacts+1)
	for name, tc := range map[string]struct {
		body Body
		good bool
	}{
		"a heartbeat":                     {&Heartbeat{}, true},
		"nothing":                         {nil, false},
		"a nil pointer":                   {(*Heartbeat)(nil), false},
		"half the buckets":                {&Digest{Buckets: make([]uint64, 3)}, false},
		"too many records":                {&Delta{Records: make([]*memberstate.Record, MaxFacts+1)}, false},
		"no record":                       {&Delta{Records: make([]*memberstate.Record, 1)}, false},
		"a commit":                        {&Commit{View: view}, true},
		"a commit of nothing":             {&Commit{}, false},
		"a share of too many":             {&Commit{View: view, Share: many}, false},
		"a share of nobody":               {&Prepare{Term: term, Share: make([]member.Node, 1)}, false},
		"a prepare of nobody":             {&Prepare{}, false},
		"a welcome":                       {&Welcome{View: view, Record: &memberstate.Record{Node: node}}, true},
		"a welcome of the removed":        {&Welcome{View: view, Record: &memberstate.Record{Node: node, Removed: 1}}, false},
		"a view active before it is made": {&Welcome{View: view, Active: 3, Record: &memberstate.Record{Node: node}}, false},
	} {
		if err := Check(tc.body); (err == nil) != tc.good {
			t.Errorf("%s: got %v, want good %v", name, err, tc.good)
		}
	}
}
