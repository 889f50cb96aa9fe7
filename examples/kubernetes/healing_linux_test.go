package kubernetes

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

var dnsDelay = flag.Duration("dns-delay", 2*time.Second, "how long DNS returns the old addresses of restarted pods")

func TestSystemStatefulSetHealsAtNewAddresses(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	s := newStatefulSet(t)
	ready, preStop := s.container.ReadinessProbe.HTTPGet, s.container.Lifecycle.PreStop.HTTPGet
	for pod := range 3 {
		s.start(pod, byte(pod+1))
		s.await(s.container.StartupProbe.HTTPGet, pod) // passes without a cluster
	}
	s.updateDNS()
	s.await(ready, 0, 1, 2)
	must(t, request("POST", s.address(0, "7080")+"/backup"))

	const keys = 32
	for round, tt := range []struct {
		name   string
		killed []int
		hosts  map[int]byte // the new addresses of the pods that return
	}{
		{"two pods return at new addresses", []int{0, 1}, map[int]byte{0: 4, 1: 5}},
		{"two pods swap their addresses", []int{1, 2}, map[int]byte{1: 3, 2: 5}},
		{"all crash, and the first does not return", []int{0, 1, 2}, map[int]byte{1: 6, 2: 7}},
	} {
		s.await(preStop, 0, 1, 2)
		for key := range keys {
			s.expect(0, fmt.Sprintf("SET k%d round%d", key, round), "+OK")
		}
		for _, pod := range tt.killed {
			s.kill(pod)
		}
		start, returning := time.Now(), slices.Sorted(maps.Keys(tt.hosts))
		for _, pod := range returning {
			s.start(pod, tt.hosts[pod])
		}
		time.Sleep(*dnsDelay)
		s.updateDNS()
		s.await(ready, returning...)
		for key := range keys {
			s.expect(2, fmt.Sprint("GET k", key), fmt.Sprint("round", round))
			s.expect(1, fmt.Sprintf("SET k%d healed", key), "+OK")
		}
		t.Logf("%s: healed after %v", tt.name, time.Since(start).Round(time.Second))
	}
}
