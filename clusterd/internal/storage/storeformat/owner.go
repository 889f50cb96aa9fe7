package storeformat

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/store"
)

// Owner is a service that needs a store to itself. Its value is a key that only this service
// uses, and that it writes to an empty store during Install.
type Owner string

// The owners.
const (
	Durable    Owner = "mnode"
	Ring       Owner = "mname"
	Replicated Owner = "f"
)

var names = map[Owner]string{Durable: "durable entities", Ring: "the ring", Replicated: "replicated data"}

// Owns reports whether a store has the owner's key. The caller's next read reports a store that fails.
func (o Owner) Owns(s store.Store) (owns bool) {
	_ = s.Range([]byte(o), []byte(o+"\x00"), func(_, _ []byte) error { owns = true; return nil })
	return owns
}

// Check returns an error if a store has another owner.
func (o Owner) Check(s store.Store) error {
	for _, other := range []Owner{Durable, Ring, Replicated} {
		if other != o && other.Owns(s) {
			return fmt.Errorf("the store belongs to %s: give each service a directory of its own, for example with datadir.OpenAll", names[other])
		}
	}
	return nil
}
