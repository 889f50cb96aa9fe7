package actor

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// TestForwardedAskTableIsBounded: of asks that were passed on for others, those are known that a node has
// not answered, and never more than there is room for.
func TestForwardedAskTableIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := forwardedAsks{capacity: 100}
		asker := func(i int) *pa.PID { return &pa.PID{Address: "web~client:1", Id: fmt.Sprint(askPrefix, i)} }
		a, b := NodePID("a:1", 1), NodePID("b:1", 1)
		removeNode := func(address string, uid uint64) []*pa.PID {
			return v.removeIf(func(t *askTarget) bool { return t.to.Equal(NodePID(address, uid)) })
		}
		v.setTarget(asker(1), a)
		v.setTarget(asker(2), a)
		v.setTarget(asker(3), b)
		v.setTarget(asker(2), nil) // answered
		time.Sleep(forwardedTTL + time.Second)
		v.setTarget(asker(4), a)
		v.setTarget(asker(3), a) // the actor has moved
		if got := removeNode("a:1", 2); len(got) > 0 {
			t.Errorf("%v asked another incarnation", got)
		}
		if got := len(removeNode("a:1", 1)); got != 3 {
			t.Errorf("%d questions are at the node, want 3", got)
		}
		for i := range 300 {
			v.setTarget(asker(i), b)
		}
		if got := len(removeNode("b:1", 1)); got != 200 {
			t.Errorf("%d questions are known, want 200", got)
		}
	})
}
