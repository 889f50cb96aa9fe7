package kubernetes

import (
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// One pod of polls.yaml is replaced as in a rolling update, and all polls keep their votes.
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
	poll := func(pod, id int) string { return fmt.Sprint(s.address(pod, "8080"), "/polls/", id, "/soup") }
	const polls = 30 // so that each pod has some
	for id := range polls {
		must(t, request("POST", poll(0, id)))
	}
	s.await(c.Lifecycle.PreStop.HTTPGet, 2)
	s.terminate(pod, 2)
	start(2)
	for id := range polls {
		resp, err := http.Get("http://" + poll(2, id))
		must(t, err)
		count, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if string(count) != "1\n" {
			t.Errorf("poll %d: got %q and error %v, want 1 vote", id, count, err)
		}
	}
}
