package kubernetes

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// The pods start together, one is replaced as in a rolling update, and then all stop.
func TestSystemOrdersDeployment(t *testing.T) {
	proctest.Skip(t)
	pod := readOrders(t)
	c := pod.Containers[0]
	setVariable(c, "PANDO_POSTGRES", postgrestest.Database(t))
	s := newPodSet(t, c, nil)
	start := func(pods ...int) {
		for _, i := range pods {
			s.start(i, byte(101+i))
		}
		s.await(c.LivenessProbe.HTTPGet, pods...)
		s.await(c.ReadinessProbe.HTTPGet, pods...)
	}
	start(0, 1, 2)
	s.placeOrders(0)
	start(3)
	s.terminate(pod, 0)
	s.checkOrders(3)
	must(t, request("POST", s.address(3, "7080")+"/finalize")) // needs the token
	s.terminate(pod, 1, 2, 3)
}

// The pods start before DNS knows them. Two crash and return at new addresses, one is replaced as in a
// rolling update, and a fourth is added.
func TestSystemOrdersStatefulSet(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	s, pod := newOrdersSet(t)
	c := s.container
	host := byte(110)
	start := func(pods ...int) {
		for _, i := range pods {
			host++
			s.start(i, host)
		}
		s.await(c.StartupProbe.HTTPGet, pods...)
		s.updateDNS()
		s.await(c.ReadinessProbe.HTTPGet, pods...)
	}
	start(0, 1, 2)
	s.createConfigMap(guideSection(t, "A StatefulSet"))
	s.placeOrders(0)
	s.kill(0)
	s.kill(1)
	start(0, 1)
	s.await(c.Lifecycle.PreStop.HTTPGet, 2)
	s.checkOrders(1)
	s.terminate(pod, 2)
	start(2, 3)
	s.checkOrders(3)
}

// The pods are deleted, and their hooks let them go one after the other. The last one's volume is not needed.
func TestSystemOrdersStatefulSetKeepsItsMajority(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	s, pod := newOrdersSet(t)
	start := func(pods ...int) {
		for _, i := range pods {
			s.start(i, byte(141+i))
		}
		s.updateDNS()
		s.await(s.container.ReadinessProbe.HTTPGet, pods...)
	}
	start(0, 1, 2)
	s.createConfigMap(guideSection(t, "A StatefulSet"))
	s.placeOrders(0)
	s.await(s.container.Lifecycle.PreStop.HTTPGet, 0)
	for i := range 3 {
		began := time.Now()
		s.terminate(pod, i)
		s.pods[i] = nil
		t.Logf("pod %d stopped after %.1f s", i, time.Since(began).Seconds())
	}
	start(0, 1)
	s.checkOrders(0)
}

// The seeds are shorter names than the pods advertise. The readiness probe says which address to use.
func TestSystemSeedsThatAreNotAdvertised(t *testing.T) {
	proctest.Skip(t)
	s, _ := newOrdersSet(t)
	setVariable(s.container, "PANDO_SEEDS", "orders-0.orders-nodes:7101,orders-1.orders-nodes:7101,orders-2.orders-nodes:7101")
	advertised := s.dnsName
	s.dnsName = func(i int) string { return fmt.Sprintf("%s orders-%d.orders-nodes", advertised(i), i) } // both resolve
	s.start(0, 121)
	s.start(1, 122)
	s.updateDNS()
	advice := regexp.MustCompile(`use orders-[01]\.orders-nodes\.shop\.svc:\d+ in seeds`)
	proctest.Eventually(t, time.Minute, func() error {
		err := request("GET", s.address(0, "7081")+s.container.ReadinessProbe.HTTPGet.Path)
		if !advice.MatchString(fmt.Sprint(err)) {
			return fmt.Errorf("got %v, want the advertised address", err)
		}
		return nil
	})
}

// newOrdersSet returns the pods of orders-statefulset.yaml, none of which runs yet.
func newOrdersSet(t *testing.T) (*podSet, core.PodSpec) {
	pod := read(t, "orders-statefulset.yaml").set.Spec.Template.Spec
	c := pod.Containers[0]
	setVariable(c, "PANDO_SECRET", secret+secret)
	return newPodSet(t, c, func(i int) string { return fmt.Sprintf("orders-%d.orders-nodes.%s.svc", i, namespace) }), pod
}

func setVariable(c core.Container, variable, value string) {
	c.Env[slices.IndexFunc(c.Env, func(v core.EnvVar) bool { return v.Name == variable })].Value = value
}

const orders = 12

// shop returns the address of a pod's HTTP API, with the password.
func (s *podSet) shop(pod int) string { return "test:" + secret + "@" + s.address(pod, "8081") }

func (s *podSet) placeOrders(pod int) {
	for i := range orders {
		resp, err := http.Post(fmt.Sprint("http://", s.shop(pod), "/orders/", i), "", strings.NewReader(`{"Customer":"cy","Seller":"ada","Cents":5}`))
		must(s.t, err)
		resp.Body.Close()
	}
}

func (s *podSet) checkOrders(pod int) {
	for i := range orders {
		must(s.t, request("GET", fmt.Sprint(s.shop(pod), "/orders/", i, "/history")))
	}
}

// terminate stops pods together, which must exit cleanly within their grace period.
func (s *podSet) terminate(spec core.PodSpec, pods ...int) {
	for _, i := range pods {
		must(s.t, s.pods[i].Cmd.Process.Signal(syscall.SIGTERM))
	}
	for _, i := range pods {
		if code := s.pods[i].Ends(time.Duration(*spec.TerminationGracePeriodSeconds) * time.Second); code != 0 {
			s.t.Errorf("pod %d has stopped with exit code %d", i, code)
		}
	}
}
