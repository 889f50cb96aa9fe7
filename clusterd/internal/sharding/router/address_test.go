package router

import (
	"testing"

	"github.com/pando-go/pando/seedjoin/member"
)

// TestAddresses holds the ids under which nodes pass messages on.
func TestAddresses(t *testing.T) {
	cart := target{kind: "cart", id: "ada/1#2", hops: 2, epoch: 0x100002, origin: 0xbeef01}
	for _, c := range []struct {
		owner owner
		id    string
		uid   string
		want  target
	}{
		{&Tokens{}, "$entity/2/100002/beef01//cart/ada/1#2/", "#1f", cart},
		{&Groups{}, "$durable/2/cart/ada/1#2/", "", target{kind: "cart", id: "ada/1#2", hops: 2}},
	} {
		if got := c.owner.address(c.want, member.Node{Address: "a:1", UID: 0x1f}); got.Id != c.id+c.uid || got.Address != "a:1" {
			t.Errorf("address: got %v, want %s", got, c.id+c.uid)
		}
		parse := parseTokenID
		if _, group := c.owner.(*Groups); group {
			parse = parseGroupID
		}
		if got, ok := parse(c.id); !ok || got != c.want {
			t.Errorf("%s: got %+v, %v, want %+v", c.id, got, ok, c.want)
		}
		for n := range len(c.id) {
			if _, ok := parse(c.id[:n]); ok && c.id[n-1] != '/' {
				t.Errorf("%s is taken for an address", c.id[:n])
			}
		}
	}
}
