package main

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemRedisReplicates: the first cell is measured at once after the start. Redis must keep
// as many copies then as the server that it is compared with.
func TestSystemRedisReplicates(t *testing.T) {
	proctest.Need(t, "redis-server", "redis-server")
	proctest.Need(t, "redis-cli", "redis-tools")
	dir := t.TempDir()
	var redis cluster
	defer redis.stop()
	if err := startRedis(t.Context(), dir, &redis); err != nil {
		t.Fatal(err)
	}
	for _, replica := range redis.clients[primaries:] {
		if got, err := ask(t.Context(), replica, "info", "replication"); !strings.Contains(got, "master_link_status:up") {
			t.Errorf("%s says %q, %v; want its link to the primary up", replica, got, err)
		}
	}
}
