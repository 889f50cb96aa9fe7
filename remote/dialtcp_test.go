package remote

import (
	"context"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
)

// TestDialWithoutADescriptorIsLogged: the others are not to blame, and a node that nobody calls has
// no accept that would fail.
func TestDialWithoutADescriptorIsLogged(t *testing.T) {
	bubble(t, func(c *cluster) {
		var log logged
		a := c.start("a:1", 1, log.config, func(cfg *Config) {
			cfg.Dial = func(context.Context, string) (net.Conn, error) {
				return nil, &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("socket", syscall.EMFILE)}
			}
		})
		a.r.Post(Node{Address: "b:1"}, "svc", nil)
		synctest.Wait()
		if !log.has("level=WARN", "too many open files") {
			t.Errorf("got %s, want a warning", &log)
		}
	})
}
