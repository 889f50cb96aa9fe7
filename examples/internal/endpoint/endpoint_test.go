package endpoint

import (
	"net"
	"testing"
)

func TestReachable(t *testing.T) {
	for _, c := range []struct{ listener, advertised, want string }{
		{"127.0.0.1:8081", "10.0.0.1:7001", "127.0.0.1"},
		{"0.0.0.0:8081", "10.0.0.1:7001", "10.0.0.1"},
		{"[::]:8081", "node1:7001", "node1"},
	} {
		address, err := net.ResolveTCPAddr("tcp", c.listener)
		if err != nil {
			t.Fatal(err)
		}
		if host, port := Reachable(address, c.advertised); host != c.want || port != 8081 {
			t.Errorf("%s: got %s:%d, want %s:8081", c.listener, host, port, c.want)
		}
	}
}
