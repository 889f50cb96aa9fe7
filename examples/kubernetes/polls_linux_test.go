package kubernetes

import (
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// The pods of polls.yaml are replaced as in a rolling update, and a poll keeps its votes.
func TestSystemPollsStatefulSet(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	pod := read(t, "polls.yaml").set.Spec.Template.Spec
	c := pod.Containers[0]
	setVariable(c, "PANDO_SECRET", secret+secret)
	s := newPodSet(t, c, func(i int) string { return fmt.Sprintf("polls-%d.polls-nodes.%s.svc", i, namespace) })
	host := byte(160)
	start := func(pods ...int) {
		for _, i := range pods {
			host++
			s.start(i, host)
		}
		s.updateDNS()
		s.await(c.ReadinessProbe.HTTPGet, pods...)
	}
	start(0, 1, 2)
	for i := 2; i >= 0; i-- {
		must(t, request("POST", s.address(i, "8080")+"/polls/lunch/soup"))
		s.await(c.Lifecycle.PreStop.HTTPGet, i)
		s.terminate(pod, i)
		start(i)
	}
	resp, err := http.Get("http://" + s.address(0, "8080") + "/polls/lunch/soup")
	must(t, err)
	defer resp.Body.Close()
	if count, err := io.ReadAll(resp.Body); string(count) != "3\n" {
		t.Errorf("got %q and error %v, want 3 votes", count, err)
	}
}
