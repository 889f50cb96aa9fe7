package actor_test

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/actor"
)

// Any name will do, also where an int has 32 bits: GOARCH=386 go test -run TestActorNamesWorkWith32BitInt.
func TestActorNamesWorkWith32BitInt(t *testing.T) {
	for _, small := range []bool{false, true} {
		sys := newSystem(t, actor.Config{Small: small})
		for i := range 50 {
			spawn(t, sys, fmt.Sprint("a", i), func(*actor.Context[string], string) error { return nil })
		}
	}
}
