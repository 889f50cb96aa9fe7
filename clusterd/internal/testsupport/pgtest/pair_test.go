package pgtest

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestSystemFailoversLoseOnlyUnreplicatedCommits(t *testing.T) {
	longtest.Only(t)
	pair := StartPair(t, Synchronous)
	link := NewLink(t, pair.Primary)
	pair.Primary.Query(t, "CREATE TABLE t AS SELECT 1 AS n")
	pair.Failover()
	pair.AddStandby()
	pair.Primary.Query(t, "INSERT INTO t VALUES (2)")
	pair.Replication.Silence()
	pair.Primary.Query(t, "SET synchronous_commit = local; INSERT INTO t VALUES (4)")
	pair.Failover()
	link.Route(pair.Primary)
	if got, err := Execute(link.URL(), "SELECT sum(n) FROM t"); got != "3" {
		t.Errorf("got %q, %v; want 3", got, err)
	}
}
