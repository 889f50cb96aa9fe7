package main

import "testing"

// TestRedirectionToIPv6: redis-cli takes what stands before the last colon for the address.
func TestRedirectionToIPv6(t *testing.T) {
	p := &clusterNode{id: "x", host: "::1", port: 7001, busPort: 7101}
	if got, want := p.clientAddress(), "::1:7001"; got != want {
		t.Errorf("MOVED names %q, want %q", got, want)
	}
}
