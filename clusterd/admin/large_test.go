package admin

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/seedjoin/member"
)

// A hundred members that do not answer are no reason of a hundred addresses.
func TestReasonsStayShort(t *testing.T) {
	var s clusterd.Snapshot
	for i := range 100 {
		s.Members = append(s.Members, clusterd.Member{
			Address: fmt.Sprintf("node%d.example.org:7001", i), Status: member.Up,
		})
	}
	for _, address := range []string{s.Members[0].Address, "another:1"} {
		w, _ := explain(s, address)
		for _, reason := range w.Reasons {
			if len(reason) > 400 {
				t.Errorf("why %s: a reason has %d bytes: %s", address, len(reason), reason)
			}
		}
	}
}

// Of a map for each user the largest are named, and the others are counted.
func TestTablesRouteSummarizesBeyondLimit(t *testing.T) {
	var all []tables.TableStats
	for i := range 5000 {
		all = append(all, tables.TableStats{Type: "map", Name: fmt.Sprint(i), Keys: 2, Bytes: 100})
	}
	got := largest(all)
	last := got[len(got)-1]
	if want := (tables.TableStats{Type: "others", Name: "4000 smaller ones", Keys: 8000, Bytes: 400_000}); len(got) != 1001 || last != want {
		t.Errorf("got %d tables, the last of them %v, want 1001 and %v", len(got), last, want)
	}
}
