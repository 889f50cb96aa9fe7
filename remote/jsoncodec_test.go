package remote

import (
	"encoding/json"
	"reflect"
	"testing"
)

// A type has two names while it is renamed, and nodes of the former program know only one.
func TestJSONTypeWithTwoNames(t *testing.T) {
	type order struct{}
	for range 200 {
		codec := JSON(map[string]any{"order": order{}, "order.v2": order{}})
		if name, _ := codec.TypeOf(order{}); name != "order" {
			t.Fatalf("sent as %q, want %q", name, "order")
		}
		if _, err := codec.Decode("order.v2", []byte("{}")); err != nil {
			t.Fatal(err)
		}
	}
}

// A connection reuses its buffer for the next message.
func TestJSONMessageDoesNotAliasPayload(t *testing.T) {
	type message struct {
		Text string
		Keys map[string][]byte
		Raw  json.RawMessage
	}
	want := message{"text", map[string][]byte{"key": {1, 2}}, json.RawMessage("[1]")}
	codec := JSON(map[string]any{"message": message{}})
	payload, err := codec.Append(nil, "message", want)
	if err != nil {
		t.Fatal(err)
	}
	got, err := codec.Decode("message", payload)
	clear(payload)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}
