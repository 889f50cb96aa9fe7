package crashtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

const patience = 5 * time.Minute

func TestSystemFatalTaskIsContained(t *testing.T) {
	proctest.LongOnly(t)
	pandoctl := proctest.Build(t, "clusterd/pandoctl")
	t.Parallel()
	t.Run("embedded", func(t *testing.T) {
		t.Parallel()
		testFatalTask(t, pandoctl, "")
	})
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		testFatalTask(t, pandoctl, postgrestest.Start(t).URL())
	})
}

func testFatalTask(t *testing.T, pandoctl, postgresURL string) {
	ports, started := proctest.Ports(t, 6), t.TempDir()
	seeds, admins := ports[:3], ports[3:]
	var deaths atomic.Int64
	for i := range seeds {
		supervise(t, node{Listen: seeds[i], HTTP: admins[i], Seeds: seeds, Data: t.TempDir(), Postgres: postgresURL, Started: started}, &deaths)
	}
	awaitStatus := func(code int, pattern string) (out []byte) {
		proctest.Eventually(t, patience, func() error {
			cmd := exec.CommandContext(t.Context(), pandoctl, "status", "-admin", admins[0])
			if out, _ = cmd.CombinedOutput(); cmd.ProcessState.ExitCode() == code && regexp.MustCompile(pattern).Match(out) {
				return nil
			}
			time.Sleep(time.Second)
			return fmt.Errorf("got %v and\n%swant exit status %d and %q", cmd.ProcessState, out, code, pattern)
		})
		return out
	}
	awaitStatus(0, "members 3")

	for i := range slowTasks {
		id := fmt.Sprint(i)
		if i%2 == 0 { // half of them share the culprit's shard, and so follow it from node to node
			id += "{" + culprit + "}"
		}
		awaitResponse(t, admins[0]+"/upload?id="+url.QueryEscape(id), "<nil>")
	}
	began := time.Now()
	awaitResponse(t, admins[0]+"/upload?id="+culprit, "<nil>")
	awaitResponse(t, admins[0]+"/outcomes", fmt.Sprintf("map[done:%d unknown:1]", slowTasks))
	status := awaitStatus(1, `members 3(?s:.*)crashed its process.*video`)
	t.Logf("%d deaths in %v\n%s", deaths.Load(), time.Since(began).Round(time.Second), status)

	// Five crashes are counted. An attempt that outlives a move of its shard adds one that is not.
	const maxDeaths = 2 * 5
	if n := deaths.Load(); n < 3 || n > maxDeaths {
		t.Errorf("the task killed %d processes, want 3 to %d", n, maxDeaths)
	}
}

// supervise runs a node until the test ends, and restarts it whenever the task has killed it.
func supervise(t *testing.T, n node, deaths *atomic.Int64) {
	config, err := json.Marshal(n)
	if err != nil {
		t.Fatal(err)
	}
	var log proctest.Output
	var supervisor sync.WaitGroup
	t.Cleanup(func() {
		if supervisor.Wait(); t.Failed() {
			t.Logf("log of %s:\n%s", n.Listen, &log)
		}
	})
	supervisor.Go(func() {
		for {
			cmd := exec.CommandContext(t.Context(), os.Args[0])
			cmd.Env, cmd.Stderr = append(os.Environ(), nodeVariable+"="+string(config)), &log
			_, err := cmd.StdinPipe()
			if err == nil {
				err = cmd.Run()
			}
			if t.Context().Err() != nil {
				return
			}
			if cmd.ProcessState.ExitCode() != fatalExit {
				t.Errorf("%s exited for another reason: %v", n.Listen, err)
				return
			}
			deaths.Add(1)
			time.Sleep(200 * time.Millisecond)
		}
	})
}

func awaitResponse(t *testing.T, target, want string) {
	t.Helper()
	proctest.Eventually(t, patience, func() error {
		if got, err := get(target, 10*time.Second); got != want {
			time.Sleep(500 * time.Millisecond)
			return fmt.Errorf("%s: got %q, %v; want %q", target, got, err, want)
		}
		return nil
	})
}

func get(target string, timeout time.Duration) (string, error) {
	resp, err := (&http.Client{Timeout: timeout}).Get("http://" + target)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return string(body), err
}
