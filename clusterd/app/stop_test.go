package app

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// startWithOpenRequest returns a development node whose handler runs until the request's context ends.
func startWithOpenRequest(t *testing.T, leaveTimeout time.Duration, accept string) (*running, io.Reader) {
	c := inNewDir(t)
	c.Cluster.LeaveTimeout = leaveTimeout
	c.HTTP = func(entity.Caller) (http.Handler, error) {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		}), nil
	}
	node := start(t, c, nil)
	increment(t, node, 1)
	request, err := http.NewRequest(http.MethodGet, "http://"+node.http, nil)
	check(t, err)
	request.Header.Set("Accept", accept)
	response, err := http.DefaultClient.Do(request)
	check(t, err)
	t.Cleanup(func() { response.Body.Close() })
	return node, response.Body
}

func TestStopIsAnnouncedAndEndsEventStreams(t *testing.T) {
	t.Parallel()
	for how, stop := range map[string]func(*running){
		"leave":    func(r *running) { r.cancel() },
		"shutdown": func(r *running) { r.Shutdown(context.Background()) },
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			node, stream := startWithOpenRequest(t, 20*time.Second, "text/event-stream")
			stop(node)
			if _, err := io.ReadAll(stream); err != nil {
				t.Errorf("the handler did not end the stream: %v", err)
			}
			if got := strings.Count(node.log.String(), "second signal"); got != 1 {
				t.Errorf("got %d announcements, want 1", got)
			}
		})
	}
}

func TestEndlessRequestGetsItsTimeOnce(t *testing.T) {
	t.Parallel()
	const leaveTimeout = 8 * time.Second
	node, body := startWithOpenRequest(t, leaveTimeout, "*/*")
	began := time.Now()
	node.cancel()
	io.Copy(io.Discard, body)
	if got := time.Since(began); got < leaveTimeout/2 {
		t.Errorf("the request ended after %v, want %v", got, leaveTimeout/2)
	}
	node.stop() // fails if the leave has timed out
}

func TestOnlyDevelopmentNodesHaveShortTimeLimits(t *testing.T) {
	for env, want := range map[string]time.Duration{
		"": 6 * time.Second, "PANDO_PROBES=127.0.0.1:1": 6 * time.Second, onMachines: time.Minute, onPostgres: time.Minute,
	} {
		if c, err := shop.forNode(parseEnvironment(strings.Fields(env))); err != nil || c.Cluster.LeaveTimeout != want {
			t.Errorf("%s: got %v and error %v, want %v", env, c.Cluster.LeaveTimeout, err, want)
		}
	}
}
