package clustertest_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// Most members die at once, but only one of them voted: the others go on as after the
// crash of one node.
func TestNonVotingMembersDie(t *testing.T) {
	workers := quietly(func(i int, c *clusterd.Config) {
		if c.NonVoting = i > 4; c.NonVoting {
			c.Services = []clusterd.Service{sharding.Host(Echo)}
		}
	})
	clustertest.Run(t, 7, workers, func(k *clustertest.Kit) {
		k.Settle()
		ctx, cancel := context.WithTimeout(k.T.Context(), 5*time.Second)
		defer cancel()
		if _, err := actor.Ask[*wrapperspb.StringValue](ctx, sharding.Ref(k.Node(5), Echo, "ada").With(wrapperspb.String("hello"))); err != nil {
			k.T.Errorf("an entity that only non-voting nodes host: %v", err)
		}
		began := time.Now()
		for _, i := range []int{4, 5, 6, 7} {
			k.Kill(i)
		}
		k.SettleAmong(1, 2, 3)
		if took := time.Since(began); took > 5*time.Second {
			k.T.Errorf("the three that are left went on after %v, want it as quick as after one crash", took)
		}
	})
}

func TestNonVotingNodeFormsNoCluster(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*clusterd.Config)
		want   string
	}{
		{"first seed", func(c *clusterd.Config) { c.Seeds = []string{c.Listen, "127.0.0.1:2"} }, "list a voting node first in Seeds"},
		{"alone", func(c *clusterd.Config) { c.FoundAlone = true }, "cannot set FoundAlone"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cfg := clusterd.Config{Name: "test", Listen: "127.0.0.1:1", NonVoting: true}
			c.change(&cfg)
			if _, err := clusterd.Start(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want an error with %q", err, c.want)
			}
		})
	}
}
