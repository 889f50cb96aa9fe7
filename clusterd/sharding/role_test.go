package sharding_test

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// TestMistypedRole: a singleton that runs nowhere has no asker who would notice, so the log tells.
func TestMistypedRole(t *testing.T) {
	kind := actor.NewKind("consumer", func(string) actor.Behavior[error] { return consumer{new(atomic.Int32)} })
	for role, want := range map[string]bool{"back": false, "bakc": true} {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, nil))
		clustertest.Run(t, 2, func(i int) clusterd.Config {
			return clusterd.Config{
				Logger: logger, Roles: []string{"back", "front"}[i-1 : i],
				Services: []clusterd.Service{sharding.Singleton(kind, sharding.OnRole(role))},
			}
		}, func(*clustertest.Kit) {})
		if got := strings.Contains(log.String(), "kind=consumer role="+role); got != want {
			t.Errorf("role %s: got a warning: %v, want %v\n%s", role, got, want, &log)
		}
	}
}
