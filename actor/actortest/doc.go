// Package actortest provides helpers for testing actors without sleeping. Each test runs in virtual
// time with its own actor system, and uses probes to check the messages that actors send.
//
//	func TestGreeter(t *testing.T) {
//		actortest.Run(t, func(k *actortest.Kit) {
//			greeter := actortest.Spawn(k, newGreeter)
//			guest := actortest.NewProbe[string](k)
//			greeter.Tell(Greet{Name: "Ada", ReplyTo: guest.Ref()})
//			guest.Want("hello Ada")
//			guest.WantNone(time.Hour)
//		})
//	}
//
// Run starts a testing/synctest bubble. Its virtual clock stands still while any goroutine can run,
// and jumps when all are blocked. As a result, an hour passes instantly, a timeout fires exactly on
// time, and the machine's speed does not affect timers.
//
// # Concurrency
//
// A Kit and its probes belong to the goroutine of the function passed to Run. The
// refs may be used anywhere inside the bubble.
//
// # Limitations
//
// Actors run in no fixed order: messages from two senders may arrive in either order. A goroutine
// that waits for something outside the bubble, such as a socket, a process or a mutex, stops the
// virtual clock.
//
// Import this package only from tests, because it depends on packages testing and go-cmp.
package actortest
