package main

import (
	"strconv"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemRedisReplicates: the first cell is measured at once after the start. Redis must keep
// as many copies then as the server that it is compared with.
func TestSystemRedisReplicates(t *testing.T) {
	proctest.LongOnly(t)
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
	t.Run("spread load", func(t *testing.T) { wantExactLoad(t, &redis) })
}

// wantExactLoad checks that Redis counts as many requests as the rate is computed from.
func wantExactLoad(t *testing.T, redis *cluster) {
	const n = 1001 // no multiple of the pipeline
	load, err := spreadLoad(t.Context(), config{keys: 100, clients: 6, size: 10}, redis.clients[0])
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"SET", "GET"} {
		if _, err := load(row{command, 16}, n); err != nil {
			t.Fatal(err)
		}
		sum := 0
		for _, address := range redis.clients[:primaries] {
			stats, _ := ask(t.Context(), address, "info", "commandstats")
			_, stats, _ = strings.Cut(stats, "cmdstat_"+strings.ToLower(command)+":calls=")
			stats, _, _ = strings.Cut(stats, ",")
			calls, _ := strconv.Atoi(stats)
			sum += calls
		}
		if sum != n {
			t.Errorf("Redis has counted %d of %s, want %d", sum, command, n)
		}
	}
}
