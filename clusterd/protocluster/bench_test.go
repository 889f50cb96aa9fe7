package protocluster

import (
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/cluster/clusterproviders/automanaged"
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"
	"github.com/labstack/echo"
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

// startAutomanaged supplies the provider's HTTP servers, because its own would bind all interfaces.
func startAutomanaged(b *testing.B, kind *cluster.Kind) (members []*cluster.Cluster) {
	var listeners []net.Listener
	var hosts []string
	for range 3 {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			b.Fatal(err)
		}
		listeners, hosts = append(listeners, ln), append(hosts, ln.Addr().String())
	}
	for _, ln := range listeners {
		server, httpPort := echo.New(), ln.Addr().(*net.TCPAddr).Port
		server.Listener, server.HideBanner, server.HidePort = ln, true, true
		p := automanaged.NewWithTesting(time.Second, httpPort, server, hosts...)
		c := newCluster(p, disthash.New(), kind)
		server.GET("/_health", func(e echo.Context) error {
			host, port, _ := c.ActorSystem.GetHostPort()
			return e.JSON(http.StatusOK, automanaged.NewNode(c.Config.Name, c.ActorSystem.ID, host, port, httpPort, c.GetClusterKinds()))
		})
		c.StartMember()
		b.Cleanup(func() { p.Shutdown(false); c.Shutdown(false) })
		members = append(members, c)
	}
	return members
}
