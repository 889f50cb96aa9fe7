package remote

import (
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
