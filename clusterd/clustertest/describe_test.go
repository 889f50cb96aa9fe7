package clustertest_test

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
)

// What a node tells of itself can change while it runs.
func TestDescribe(t *testing.T) {
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Version: "1", Zone: "a", Roles: []string{"old"}, Meta: map[string]string{"rack": "1"}}
	}, func(k *clustertest.Kit) {
		d := k.Node(1).Description()
		if d.Version != "1" || d.Zone != "a" || !slices.Equal(d.Roles, []string{"old"}) || !maps.Equal(d.Meta, map[string]string{"rack": "1"}) {
			k.T.Fatalf("the node tells %+v, want what its Config says", d)
		}
		want := clusterd.Description{Version: "2", Zone: "b", Roles: []string{"new"}, Meta: map[string]string{"rack": "2"}}
		if err := k.Node(1).Describe(k.T.Context(), want); err != nil {
			k.T.Fatal(err)
		}
		for i := 1; i <= 3; i++ {
			k.Eventually("all know what node 1 tells now", func() bool {
				for _, m := range k.Node(i).View().Members {
					if m.Address == k.Address(1) {
						return m.Info.Version == "2" && m.Info.Zone == "b" && m.Info.Has("new") && !m.Info.Has("old") && m.Info.Meta[0].Value == "2"
					}
				}
				return false
			})
		}
		if err := k.Node(1).Describe(k.T.Context(), clusterd.Description{Meta: map[string]string{"x": strings.Repeat("x", 2000)}}); err == nil {
			k.T.Error("Meta of 2000 bytes was taken")
		}
		if err := k.Node(1).Describe(k.T.Context(), clusterd.Description{Zone: "Z\xfcrich"}); err == nil {
			k.T.Error("a zone that is no UTF-8 was taken, which cannot be told to others")
		}
		if got := k.Node(1).Description(); got.Version != "2" {
			k.T.Errorf("after a description that was refused the node tells %+v", got)
		}
		k.Kill(2)
		if err := k.Node(2).Describe(k.T.Context(), want); !errors.Is(err, clusterd.ErrStopped) {
			k.T.Errorf("a node that has ended: %v, want ErrStopped", err)
		}
	})
}
