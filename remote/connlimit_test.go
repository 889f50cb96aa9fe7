package remote

import (
	"fmt"
	"testing"
	"time"
)

func TestDedicatedLanesHaveTheirOwnLimit(t *testing.T) {
	for name, limit := range map[string]func(*Config){
		"MaxConns":        func(c *Config) { c.MaxConns = 1 },
		"MaxConnsPerHost": func(c *Config) { c.MaxConnsPerHost = 1 },
	} {
		for _, ids := range [][]string{{"box/1", "$ask/1", "$spread/", "$topic/"}, {"$ask/1", "$spread/", "$topic/", "box/1"}} {
			t.Run(fmt.Sprint(name, ids), func(t *testing.T) {
				bubble(t, func(c *cluster) {
					b := c.start("b:1", 1, limit)
					for _, address := range []string{"a:1", "a:2"} { // the second exceeds both limits
						a := c.start(address, 2)
						for _, id := range ids {
							a.tell(b.pid(id), "m")
							time.Sleep(time.Second)
						}
						if got := b.r.Stats().Received; got != 4 {
							t.Errorf("%d messages have arrived after those of %s, want 4", got, address)
						}
					}
					time.Sleep(5 * time.Minute) // idle connections make room
					b.close()
					if got := b.r.Stats().Received; got != 8 || b.r.counted != 0 || len(b.r.perHost) != 0 {
						t.Errorf("%d messages have arrived, want 8; %d connections of %d hosts are left", got, b.r.counted, len(b.r.perHost))
					}
				})
			})
		}
	}
}
