package overloadtest

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

const token = "a-token-for-the-tests-of-overload"

// process is a node with default settings.
type process struct {
	t                         *testing.T
	dir, address, http, admin string
	pid                       int
	client                    *http.Client
}

// startCluster starts n nodes that may each open so many files, and waits until they serve.
func startCluster(t *testing.T, n, files int, env ...string) (nodes []*process) {
	var seeds []string
	ports := freeAddresses(t, 3*n)
	for i := range n {
		client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 8}, Timeout: 10 * time.Minute}
		nodes = append(nodes, &process{t: t, dir: t.TempDir(), address: ports[i], http: ports[n+i], admin: ports[2*n+i], client: client})
		seeds = append(seeds, ports[i])
	}
	env = append(env, fmt.Sprint(filesVariable, "=", files), "PANDO_TOKEN="+token)
	if n == 1 {
		env = append(env, "PANDO_DEVELOPMENT=1")
	} else {
		env = append(env, "PANDO_DIR=data", "PANDO_SECRET=a-secret-for-the-tests-of-overload-1234", "PANDO_SEEDS="+strings.Join(seeds, ","))
	}
	for _, p := range nodes {
		p.start(env)
	}
	for _, p := range nodes {
		eventually(t, "the node serves", func() error { _, err := p.call("fill", "first", 1); return err })
	}
	return nodes
}

func freeAddresses(t *testing.T, n int) (list []string) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		list = append(list, l.Addr().String())
	}
	return list
}

func (p *process) start(env []string) {
	log, err := os.Create(filepath.Join(p.dir, "log"))
	if err != nil {
		p.t.Fatal(err)
	}
	defer log.Close()
	self, _ := os.Executable()
	cmd := exec.Command(self)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = p.dir, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Env = append([]string{"PANDO_ADDRESS=" + p.address, "PANDO_HTTP=" + p.http, "PANDO_ADMIN=" + p.admin}, env...)
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	p.pid = cmd.Process.Pid
	p.t.Cleanup(func() {
		_, _ = cmd.Process.Kill(), cmd.Wait()
		if text, _ := os.ReadFile(log.Name()); p.t.Failed() {
			p.t.Logf("the log of %s ends with:\n%s", p.address, text[max(0, len(text)-6000):])
		}
	})
}

// call uses one of the node's routes.
func (p *process) call(route, id string, n int) (int, error) {
	body, err := fetch(p.client, fmt.Sprintf("http://%s/%s/%s/%d", p.http, route, id, n))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(body)
}

func (p *process) must(route, id string, n int) int {
	p.t.Helper()
	result, err := p.call(route, id, n)
	if err != nil {
		p.t.Fatalf("%s %s on %s: %v", route, id, p.address, err)
	}
	return result
}

func fetch(client *http.Client, url string) (string, error) {
	request, _ := http.NewRequest(http.MethodGet, url, nil)
	request.Header.Set("Authorization", "Bearer "+token)
	r, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if r.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", r.Status, body)
	}
	return string(body), err
}

func eventually(t *testing.T, what string, check func() error) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		if err := check(); err == nil {
			return
		} else if time.Now().After(end) {
			t.Fatalf("waiting until %s: %v", what, err)
		}
	}
}
