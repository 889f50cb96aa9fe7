package proclimit

import "testing"

func TestListenersLeaveDescriptorsForStoresAndMembers(t *testing.T) {
	for l := FileLimit(1024); l <= 1<<20; l += 128 {
		const stores, members = 2, 80
		need := members + stores*1000
		if l.IsLow() {
			need = members + stores*80
		}
		taken := l.Clients() + min(l.ClusterClients(), 4096) + min(l.Handshakes(), 256) + 2*min(l.Admin(), 256)
		if left := int(l) - taken; left < need || l.Clients() < int(l)/2 {
			t.Fatalf("limit %d: %d clients and %d descriptors left, want at least half and %d", l, l.Clients(), left, need)
		}
	}
}
