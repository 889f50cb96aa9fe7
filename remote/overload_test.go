package remote

import (
	"strings"
	"testing"
	"time"
)

func TestSendQueueWarnings(t *testing.T) {
	for _, tt := range []struct {
		name          string
		perSecond     int // messages of 10 kB, on a link that carries about 64
		burst         int
		growing, full int
	}{
		{name: "steady", perSecond: 40},
		{name: "short burst", perSecond: 10, burst: 200},
		{name: "slight overload", perSecond: 100, growing: 1},
		{name: "flood", perSecond: 200, growing: 1, full: 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				var log logged
				a, b := c.start("a:1", 1, log.config), c.start("b:1", 2)
				a.memory.Set(0, 16<<20)
				c.Slow("a:1", "b:1", 100*time.Millisecond)
				for i := range tt.burst + 25*tt.perSecond {
					a.tell(b.pid("$topic/0//prices/"), make([]byte, 10_000))
					if i >= tt.burst {
						time.Sleep(time.Second / time.Duration(tt.perSecond))
					}
				}
				for text, want := range map[string]int{"keeps growing": tt.growing, "dropping messages": tt.full} {
					if got := strings.Count(log.String(), text+`" node=a:1 to=b:1 lane=topics`); got != want {
						t.Errorf("%q was logged %d times, want %d:\n%s", text, got, want, &log)
					}
				}
			})
		})
	}
}
