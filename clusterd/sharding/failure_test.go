package sharding_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// TestFailureNamesItsEntity: the ref of its actor says nothing to an operator.
func TestFailureNamesItsEntity(t *testing.T) {
	var log strings.Builder
	kind := actor.NewKind("cart", func(string) actor.Behavior[string] {
		return actor.Func(func(*actor.Context[string], string) error { return errors.New("no luck") })()
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		sharding.Ref(k.Node(1), kind, "ada").Tell("pear")
		time.Sleep(10 * time.Second)
	})
	if !strings.Contains(log.String(), `err="no luck" kind=cart id=ada`) {
		t.Errorf("the log does not name the entity:\n%s", &log)
	}
}

// An entity that holds up the end of its node is named too.
func TestStuckEntityIsNamed(t *testing.T) {
	var log strings.Builder
	kind := actor.NewKind("cart", func(id string) actor.Behavior[string] {
		return actor.Func(func(*actor.Context[string], string) error {
			if id == "bob" {
				time.Sleep(time.Minute)
			}
			return nil
		})()
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		sharding.Ref(k.Node(1), kind, "ada").Tell("pear")
		sharding.Ref(k.Node(1), kind, "bob").Tell("pear")
		time.Sleep(5 * time.Second)
		_ = k.Node(1).Close() // it is cut short
		time.Sleep(time.Minute)
	})
	if !strings.Contains(log.String(), `1 entities are still running, including cart \"bob\"`) {
		t.Errorf("the log does not name the entity:\n%s", &log)
	}
}
