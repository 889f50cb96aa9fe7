package kubernetes

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	policy "k8s.io/api/policy/v1"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// readOrders returns the pod of orders.yaml.
func readOrders(t *testing.T) core.PodSpec {
	var deployment apps.Deployment
	for _, d := range documents(t, "orders.yaml") {
		d.decode(t, map[string]any{
			"v1 Service":                         new(core.Service),
			"apps/v1 Deployment":                 &deployment,
			"networking.k8s.io/v1 NetworkPolicy": new(networking.NetworkPolicy),
			"policy/v1 PodDisruptionBudget":      new(policy.PodDisruptionBudget),
		}[d.sort()])
	}
	return deployment.Spec.Template.Spec
}

// The pods start together, one is replaced as in a rolling update, and then all stop.
func TestSystemOrdersDeployment(t *testing.T) {
	proctest.Skip(t)
	pod := readOrders(t)
	c := pod.Containers[0]
	c.Env[slices.IndexFunc(c.Env, func(v core.EnvVar) bool { return v.Name == "ORDERS_POSTGRES" })].Value = postgrestest.Database(t)
	s := newPodSet(t, c, nil)
	start := func(pods ...int) {
		for _, i := range pods {
			s.start(i, byte(101+i))
		}
		s.await(c.LivenessProbe.HTTPGet, pods...)
		s.await(c.ReadinessProbe.HTTPGet, pods...)
	}
	terminate := func(pods ...int) {
		for _, i := range pods {
			must(t, s.pods[i].Cmd.Process.Signal(syscall.SIGTERM))
		}
		for _, i := range pods {
			if code := s.pods[i].Ends(time.Duration(*pod.TerminationGracePeriodSeconds) * time.Second); code != 0 {
				t.Errorf("pod %d has stopped with exit code %d", i, code)
			}
		}
	}
	start(0, 1, 2)
	const orders = 12
	for i := range orders {
		resp, err := http.Post(fmt.Sprint("http://", s.address(0, "8081"), "/orders/", i), "", strings.NewReader(`{"Customer":"cy","Seller":"ada","Cents":5}`))
		must(t, err)
		resp.Body.Close()
	}
	start(3)
	terminate(0)
	for i := range orders {
		must(t, request("GET", fmt.Sprint(s.address(3, "8081"), "/orders/", i, "/history")))
	}
	must(t, request("POST", s.address(3, "7080")+"/finalize")) // needs the token
	terminate(1, 2, 3)
}
