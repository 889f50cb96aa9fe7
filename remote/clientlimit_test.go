package remote

import (
	"testing"
	"time"
)

func TestClientsLeaveDescriptorsForMembers(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1, func(cfg *Config) { cfg.maxClientConns = 2 })
		for i, name := range []string{"first", "second", "third"} {
			web, _ := c.connect(name, uint64(3+i))
			web.tell(a.pid("box/a"), name)
			time.Sleep(time.Second)
		}
		c.start("b:1", 2).tell(a.pid("box/a"), "member")
		time.Sleep(time.Second)
		wantTexts(t, "the node, which has room for two clients", a.texts("box/a"), "first", "second", "member")
	})
}
