package seedflag

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// Two nodes of each sample find each other in a file: one is told of it by flags, the other
// by its environment.
func TestSystemDiscovery(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	for sample, start := range samples(t) {
		t.Run(sample, func(t *testing.T) {
			ports := proctest.Ports(t, 4)
			listen, admin := ports[:2], ports[2:]
			file := filepath.Join(t.TempDir(), "seeds")
			if err := os.WriteFile(file, []byte(strings.Join(listen, "\n")), 0o600); err != nil {
				t.Fatal(err)
			}
			start(t, nil, "-listen", listen[0], "-admin", admin[0], "-discovery", "file:"+file, "-expect", "2")
			start(t, []string{"PANDO_DISCOVERY=file:" + file, "PANDO_EXPECT=2"}, "-listen", listen[1], "-admin", admin[1])
			for i := range admin {
				proctest.Eventually(t, time.Minute, func() error { return sees(admin[i], listen[1-i]) })
			}
		})
	}
}

// samples builds the programs, and returns how to start a node of each with more in its
// environment and more flags. Each prepare function is called before a node starts.
func samples(t *testing.T, prepare ...func(*exec.Cmd)) map[string]func(t *testing.T, env []string, args ...string) *proctest.Process {
	t.Helper()
	all := map[string]func(*testing.T, []string, ...string) *proctest.Process{}
	for sample, own := range map[string][]string{"chat": {"-http"}, "kv": {"-replicas=2", "-clients"}, "cql": {"-replicas=2", "-clients"}} {
		program := proctest.Build(t, "examples/"+sample)
		all[sample] = func(t *testing.T, env []string, args ...string) *proctest.Process {
			t.Helper()
			cmd := exec.Command(program, slices.Concat([]string{"node"}, args, own, proctest.Ports(t, 1))...)
			cmd.Env = append(os.Environ(), env...)
			for _, f := range prepare {
				f(cmd)
			}
			return proctest.StartCommand(t, cmd)
		}
	}
	return all
}

// sees tells why a node is not ready for work in a cluster with another; nil = it is.
func sees(admin, other string) error {
	client := http.Client{Timeout: 5 * time.Second}
	for path, want := range map[string]string{"/ready": "", "/cluster": other} {
		resp, err := client.Get("http://" + admin + path)
		if err != nil {
			return err
		}
		text, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err != nil || resp.StatusCode != http.StatusOK || !strings.Contains(string(text), want) {
			return fmt.Errorf("%s: %s, %v, want %q in %s", path, resp.Status, err, want, text)
		}
	}
	return nil
}
