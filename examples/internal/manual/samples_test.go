package manual

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemCopiedSamples builds each sample in a module of its own, without demo.go, and runs it as a
// development node.
func TestSystemCopiedSamples(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	for sample, route := range map[string]string{"orders": "/wallets/ada", "durablechat": "/api/rooms"} {
		t.Run(sample, func(t *testing.T) {
			c := copySample(t, sample)
			c.remove("demo.go")
			c.goCommand("build", "-ldflags=-s", "-o", "service.exe")
			c.remove("demo_test.go")
			c.goCommand("list", "-test", "-deps") // the remaining tests import no internal package either

			ports := proctest.Ports(t, 2)
			node := exec.Command(filepath.Join(c.dir, "service.exe"))
			node.Dir, node.Env = c.dir, []string{"PANDO_HTTP=" + ports[0], "PANDO_ADMIN=" + ports[1]}
			proctest.StartCommand(t, node).Says(time.Minute, "http://"+ports[1])
			response, err := (&http.Client{Timeout: time.Minute}).Get("http://" + ports[0] + route)
			c.check(err)
			defer response.Body.Close()
			if response.StatusCode != http.StatusOK {
				t.Errorf("GET %s: got %s, want 200", route, response.Status)
			}
		})
	}
}

// sampleCopy is a sample in a module outside the repository.
type sampleCopy struct {
	t   *testing.T
	dir string
}

// copySample gives the copy the requirements of this module, so that it builds without a network.
func copySample(t *testing.T, name string) sampleCopy {
	c := sampleCopy{t, t.TempDir()}
	repository, err := filepath.Abs(root)
	c.check(err)
	c.check(os.CopyFS(c.dir, os.DirFS(filepath.Join(root, "examples", name))))
	for _, file := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(root, file))
		c.check(err)
		c.check(os.WriteFile(filepath.Join(c.dir, file), text, 0o600))
	}
	c.goCommand("mod", "edit", "-module=example.com/"+name, "-require="+module+"@v0.0.0", "-replace="+module+"="+repository)
	return c
}

func (c sampleCopy) remove(file string) { c.check(os.Remove(filepath.Join(c.dir, file))) }

func (c sampleCopy) goCommand(args ...string) {
	c.t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = c.dir, c.t.Output()
	if err := cmd.Run(); err != nil {
		c.t.Fatalf("go %s: %v", strings.Join(args, " "), err)
	}
}

func (c sampleCopy) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}
