package heldread

import "testing"

func TestReservedReadsAreEvaluatedFirst(t *testing.T) {
	e := newEntity(1)
	for i := range byte(4) {
		e.add(e.group(Query{Key: [32]byte{'a' + i}}), Read{Reserved: i >= 2})
	}
	var order []byte
	for ev := e.begin(); ev != nil; ev = e.begin() {
		order = append(order, ev.group.query.Key[0])
	}
	if string(order) != "cdab" {
		t.Errorf("got the order %s, want cdab", order)
	}
}
