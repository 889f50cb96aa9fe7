package protocluster

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/cluster/clusterproviders/automanaged"
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/clusterd"
)

// BenchmarkGrains compares the providers with three members in one process, over loopback, and 64
// callers. A call goes to one of 1,000 running grains; an activation is the first call to a grain.
// Grains never stop, so give it a fixed count such as -benchtime=30000x.
func BenchmarkGrains(b *testing.B) {
	const running = 1000
	kind := cluster.NewKind("echo", pa.PropsFromFunc(func(c pa.Context) {
		if m, ok := c.Message().(*emptypb.Empty); ok {
			c.Respond(m)
		}
	}))
	// Both clusters run throughout, so that both are measured with a similar heap.
	names, clusters := []string{"pando", "automanaged"}, [][]*cluster.Cluster{startPando(b, kind), startAutomanaged(b, kind)}
	time.Sleep(3 * time.Second) // for the members to rebalance
	for i, members := range clusters {
		eventually(b, "all members have joined", func() bool { return members[0].MemberList.Length() == len(members) })
		load(b, members, len(members)*running, func(n int) int { return n % running })
		b.Run("calls/"+names[i], func(b *testing.B) { load(b, members, b.N, func(n int) int { return n % running }) })
	}
	next := running
	for _, i := range []int{0, 1, 1, 0} {
		b.Run("activations/"+names[i], func(b *testing.B) {
			load(b, clusters[i], b.N, func(n int) int { return next + n })
			next += b.N
		})
	}
}

// load makes count calls, from all members in turn.
func load(b *testing.B, members []*cluster.Cluster, count int, identity func(n int) int) {
	var next atomic.Int64
	var callers sync.WaitGroup
	for range 64 {
		callers.Go(func() {
			for n := int(next.Add(1)); n <= count; n = int(next.Add(1)) {
				if _, err := members[n%len(members)].Request(strconv.Itoa(identity(n)), "echo", &emptypb.Empty{}); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	callers.Wait()
	b.ReportMetric(float64(count)/b.Elapsed().Seconds(), "ops/s")
}

func startPando(b *testing.B, kind *cluster.Kind) (members []*cluster.Cluster) {
	var seeds []string
	for i := range 3 {
		p := New(clusterd.Config{Listen: "127.0.0.1:0", Seeds: seeds, FoundAlone: i == 0})
		c := newCluster(p, p.Lookup(), kind)
		c.StartMember()
		b.Cleanup(func() { p.Shutdown(false); c.Shutdown(false) })
		members, seeds = append(members, c), append(seeds, p.Node().Self().Node.Address)
	}
	return members
}

// pollingOnly is the automanaged provider without its HTTP server, which would bind all interfaces.
type pollingOnly struct {
	*automanaged.AutoManagedProvider
}

func (p pollingOnly) StartMember(c *cluster.Cluster) error { return p.StartClient(c) }

func startAutomanaged(b *testing.B, kind *cluster.Kind) (members []*cluster.Cluster) {
	var servers []*httptest.Server
	var hosts []string
	for range 3 {
		server := httptest.NewUnstartedServer(nil)
		servers, hosts = append(servers, server), append(hosts, server.Listener.Addr().String())
	}
	for _, server := range servers {
		p := pollingOnly{automanaged.NewWithConfig(time.Second, 0, hosts...)}
		c := newCluster(p, disthash.New(), kind)
		c.StartMember()
		host, port, _ := c.ActorSystem.GetHostPort()
		self := automanaged.NewNode(c.Config.Name, c.ActorSystem.ID, host, port, 0, c.GetClusterKinds())
		server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { json.NewEncoder(w).Encode(self) })
		server.Start()
		b.Cleanup(func() { p.DeregisterMember(); c.Shutdown(false); server.Close() })
		members = append(members, c)
	}
	return members
}
