package remote

import (
	"fmt"
	"testing"
	"testing/synctest"
)

// A subscriber's name is exposed only while it runs, also on a connection that has reached it.
func TestRevokedExposureOnAnOpenConnection(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2, expose())
		for _, exposed := range []bool{true, false, true} {
			b.exposed.Store(exposed)
			for range 2 { // a name gets its number when it is repeated
				a.tell(b.pid("box/1"), fmt.Sprint(exposed))
			}
			synctest.Wait()
		}
		wantTexts(t, "at b", b.texts("box/1"), "true", "true", "true", "true")
	})
}
