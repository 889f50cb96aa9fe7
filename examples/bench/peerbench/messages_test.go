package main

import (
	"encoding/json"
	"reflect"
	"testing"

	"ergo.services/ergo/gen"
	"google.golang.org/protobuf/proto"
)

// TestMessageSizes pins the sizes that the documentation states.
func TestMessageSizes(t *testing.T) {
	for p, want := range map[payload]int{smallLoad: 64, largeLoad: 1024, anOrder: 297} {
		if got := proto.Size(p.protobuf(1)); got != want {
			t.Errorf("payload %d: got %d bytes of protobuf, want %d", p, got, want)
		}
	}
	text, err := json.Marshal(newOrder(1, replyAddress))
	if got, want := len(text), 528; got != want || err != nil {
		t.Errorf("got %d bytes of JSON, %v, want %d", got, err, want)
	}
}

func TestOrdersAreEquivalent(t *testing.T) {
	want := digestOf(anOrder.protobuf(7))
	for _, m := range []any{new(goaktOrder(newOrder(7, replyAddress))), ergoOrder(newOrder(7, gen.PID{ID: 1}))} {
		if got := digestOf(m); got != want {
			t.Errorf("%T: got the digest %+v, want %+v", m, got, want)
		}
	}
}

func TestDigestCoversEveryFieldOfOrder(t *testing.T) {
	for field := range reflect.TypeFor[goaktOrder]().Fields() {
		m := new(goaktOrder(newOrder(7, replyAddress)))
		whole := digestOf(m)
		reflect.ValueOf(m).Elem().FieldByIndex(field.Index).SetZero()
		if digestOf(m) == whole {
			t.Errorf("the digest does not change when %s is lost", field.Name)
		}
	}
}
