package inbox

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// With a plain time.Timer this crashes the race detector.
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
