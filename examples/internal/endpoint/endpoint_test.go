package endpoint

import (
	"net"
	"testing"
)

// TestMaxClients: however few files may be open, some are left to the members.
func TestMaxClients(t *testing.T) {
	for _, c := range []struct{ clients, files, want int }{
		{10_000, 0, 10_000}, {10_000, 1 << 20, 10_000}, {10_000, 10_128, 10_000}, {10_000, 10_127, 9999}, {10_000, 1024, 896}, {10_000, 64, 32}, {5, 64, 5},
	} {
		if most, all := maxClients(c.clients, c.files); most != c.want || all != (c.want == c.clients) {
			t.Errorf("%d clients and %d files: got %d, %v, want %d", c.clients, c.files, most, all, c.want)
		}
	}
}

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
