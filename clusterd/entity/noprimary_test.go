package entity_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/seedjoin/member"
)

func TestCallWithoutPrimaryIsRetryable(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return nodeWith(entity.Host(durable.Host(durable.Config{Shards: 2, Expect: 3}).(entity.Backend), program()...))
	}, func(k *clustertest.Kit) {
		u := &user{k.T, k.Node(1)}
		for timeout := 600 * time.Millisecond; timeout < 5*time.Second; timeout += 370 * time.Millisecond {
			u.want(errOf(add.Call(u.within(timeout), u, "ada", 1)), retryable, "primary")
		}
	})
}

func TestCallsThatWaitForPrimaryAreBoundedInBytes(t *testing.T) {
	onShard(t, func(s *shard) {
		s.rt.Router().SetPrimary(0, member.Node{}, 0, nil)
		large := make([]byte, 2<<20)
		for i := range uint64(100) {
			s.attempt("ada", func(c *durablepb.Call) { c.Session, c.Request = i+1, large })
		}
		equal(s, "waiting calls", s.rt.Router().Waiting.Load(), 16)
	})
}

func TestProxyCallsTypedEntities(t *testing.T) {
	onCluster(t, 1, func(i int) clusterd.Config {
		if i == 1 {
			return newHost(i)
		}
		return nodeWith(durable.Proxy(durable.Config{Shards: 2}))
	}, func(c *cluster) {
		proxy := &user{c.T, c.Node(c.Add())}
		proxy.must(proxy.add("ada", 5))
		proxy.want(proxy.add("ada", -6), rejected, "1 missing")
		c.wantBalance("ada", 5)
	})
}
