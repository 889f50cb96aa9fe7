package ownership

import (
	"testing"
)

func TestSuccessorAccountsForEveryFormerHost(t *testing.T) {
	host := func(address string, uid uint64) Host { return Host{Address: address, UID: uid} }
	self := host("a", 1)
	table := NewTable(self.Node, 1)
	table.SetView(1, []Host{self, host("b", 2), host("c", 3)})
	former := table.Predecessor(7)
	if table.SetView(2, []Host{self, host("b", 4), host("d", 5)}); table.Succeeds(former) {
		t.Error("the cluster takes the schema although c may still serve")
	}
	if table.SetView(3, []Host{self, host("b", 4), host("c", 6)}); !table.Succeeds(former) {
		t.Error("the cluster waits although b and c have restarted")
	}
}
