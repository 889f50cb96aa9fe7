package actor_test

import (
	"context"
	"fmt"

	"github.com/pando-go/pando/actor"
)

// Countdown asks for the numbers from From to zero.
type Countdown struct {
	From    int
	Updates actor.Ref[int] // where to send them
}

// A ref in a message lets the receiver send any number of messages back, whereas an ask has one reply.
func ExampleRef_inMessage() {
	sys, _ := actor.NewSystem(actor.Config{})
	defer sys.Close(context.Background())
	clock, _ := actor.Spawn(sys, "clock", actor.Func(func(_ *actor.Context[Countdown], m Countdown) error {
		for n := m.From; n >= 0; n-- {
			m.Updates.Tell(n)
		}
		return nil
	}))

	// An actor without a name can be reached by every node that is given its ref.
	done := make(chan struct{})
	display, _ := actor.Spawn(sys, "", actor.Func(func(_ *actor.Context[int], n int) error {
		fmt.Println(n)
		if n == 0 {
			close(done)
		}
		return nil
	}))

	clock.Tell(Countdown{From: 2, Updates: display})
	<-done
	// Output:
	// 2
	// 1
	// 0
}
