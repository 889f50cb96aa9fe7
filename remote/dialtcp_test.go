package remote

import (
	"context"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
)

// TestDialIsRefusedOnlyIfAllAddressesRefuse: one address that is refused does not speak for another that is silent.
func TestDialIsRefusedOnlyIfAllAddressesRefuse(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	unreachable := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ENETUNREACH)}
	answers := map[string]error{
		"[::1]:1": refused, "[fd00::2]:1": unreachable, "[fd00::3]:1": os.ErrDeadlineExceeded,
		"10.0.0.2:1": os.ErrDeadlineExceeded, "10.0.0.3:1": refused, "10.0.0.4:1": unreachable,
	}
	for _, c := range []struct {
		addresses []string
		nobody    bool
	}{
		{[]string{"[::1]:1", "10.0.0.2:1"}, false},
		{[]string{"10.0.0.2:1", "[::1]:1"}, false},
		{[]string{"[::1]:1", "10.0.0.4:1"}, false},
		{[]string{"[fd00::3]:1", "10.0.0.3:1"}, false},
		{[]string{"[::1]:1", "10.0.0.3:1"}, true},
		{[]string{"10.0.0.3:1", "[fd00::2]:1"}, true}, // this machine has no IPv6
	} {
		_, err := dialEach(refused, c.addresses, func(at string) (net.Conn, error) { return nil, answers[at] })
		if isNobody(err) != c.nobody {
			t.Errorf("%v: got %v, want that nobody listens: %t", c.addresses, err, c.nobody)
		}
	}
}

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
