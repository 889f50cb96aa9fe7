package inbox

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Timers that are already due fire on the threads of their waiters, which the race detector must tolerate.
func TestTimersThatAreDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		var loops sync.WaitGroup
		for range 4 {
			loops.Go(func() {
				var timer Timer
				timer.After(time.Millisecond) // nobody waits for it
				for range 30_000 {
					<-timer.After(0)
				}
				<-timer.After(time.Second)
			})
		}
		if loops.Wait(); time.Since(begun) != time.Second {
			t.Errorf("the loops took %v, want 1s", time.Since(begun))
		}
	})
}
