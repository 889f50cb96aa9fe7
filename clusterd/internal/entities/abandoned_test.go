package entities

import "testing"

func TestAbandonedCallsAreBoundedPerHandler(t *testing.T) {
	var all abandonedCalls
	var calls [3]fate
	hung, other := func() string { return "hung" }, func() string { return "other" }
	if !all.returned(&calls[0]) || all.abandon(&calls[0], hung()) {
		t.Error("a call that has returned was abandoned")
	}
	all.abandon(&calls[1], hung())
	all.abandon(&calls[2], hung())
	if all.check(hung, 2) == nil || all.check(other, 2) != nil {
		t.Error("want only the hung handler refused at the limit")
	}
	if all.returned(&calls[1]) || all.check(hung, 2) != nil {
		t.Error("want a late return to free its place")
	}
}
