package app

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/hosts"
)

// servers are the hosts of the nodes. One more, the outsider, has the clients and the database.
var servers = []int{1, 2, 3}

const outsider = 4

// site is a private network whose hosts all have the same environment. Each has its own working directory
// and its own ports.
type site struct {
	t                      *testing.T
	lan                    *hosts.LAN
	dir, program, pandoctl string
	env                    []string
	database, password     string
	nodes                  map[int]*process
	sum                    int // of the counter that increment uses
}

func newSite(t *testing.T) *site {
	s := &site{t: t, lan: hosts.New(t, outsider), dir: t.TempDir(), nodes: map[int]*process{}}
	s.exposeDatabase(postgrestest.Database(t))
	var err error
	s.program, err = os.Executable()
	check(t, err)
	s.pandoctl = filepath.Join(s.dir, "pandoctl")
	if out, err := exec.Command("go", "build", "-o", s.pandoctl, "../pandoctl").CombinedOutput(); err != nil {
		t.Fatalf("build pandoctl: %v: %s", err, out)
	}
	for host := 1; host <= outsider; host++ {
		check(t, os.Mkdir(s.home(host), 0o700))
	}
	return s
}

// exposeDatabase relays a port of the outsider to the test's database.
func (s *site) exposeDatabase(database string) {
	u, err := url.Parse(database)
	check(s.t, err)
	listener, err := s.lan.Listen(outsider)
	check(s.t, err)
	s.t.Cleanup(func() { listener.Close() })
	server := u.Host
	u.Host = listener.Addr().String()
	s.database, s.password = u.String(), u.User.String()+"@"
	relay := func(to, from net.Conn) {
		io.Copy(to, from)
		to.Close()
	}
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", server)
			if err != nil {
				in.Close()
				continue
			}
			go relay(in, out)
			go relay(out, in)
		}
	}()
}

func (s *site) home(host int) string    { return filepath.Join(s.dir, strconv.Itoa(host)) }
func (s *site) address(host int) string { return s.lan.IP(host) + ":7101" }

func (s *site) command(host int, program string, args ...string) *exec.Cmd {
	cmd := s.lan.Command(host, program, args...)
	cmd.Dir, cmd.Env = s.home(host), append([]string{}, s.env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

type process struct {
	*exec.Cmd
	log  output
	done chan struct{}
}

func (s *site) start(host int, role string, env ...string) *process {
	p := &process{Cmd: s.command(host, s.program), done: make(chan struct{})}
	p.Env, p.Stdout, p.Stderr = slices.Concat(p.Env, env, []string{roleVariable + "=" + role}), &p.log, &p.log
	check(s.t, p.Start())
	go func() {
		p.Wait()
		close(p.done)
	}()
	s.t.Cleanup(func() {
		p.kill()
		p.log.review(s.t, fmt.Sprint(role, " on host ", host), s.password)
	})
	return p
}

func (p *process) kill() {
	p.Process.Kill()
	<-p.done
}

func (p *process) awaitSuccess(t *testing.T) {
	t.Helper()
	select {
	case <-p.done:
	case <-time.After(patience):
		p.kill()
	}
	if !p.ProcessState.Success() {
		t.Fatalf("got %v, want a clean exit", p.ProcessState)
	}
}

// startNodes returns when the nodes are ready.
func (s *site) startNodes(hosts ...int) {
	s.t.Helper()
	for _, host := range hosts {
		s.nodes[host] = s.start(host, "node")
	}
	for _, host := range hosts {
		s.awaitOK(host, defaultAdminAddress+"/ready")
	}
}

// stopNode checks that the node finishes a request that is in flight.
func (s *site) stopNode(host int) {
	s.t.Helper()
	dial := func() (net.Conn, error) { return s.lan.Dial(s.t.Context(), host, defaultHTTPAddress) }
	s.checkSum(stopDuringRequest(s.t, dial, "a", func() { s.nodes[host].Process.Signal(syscall.SIGTERM) }))
	s.nodes[host].awaitSuccess(s.t)
}

func (s *site) awaitSafeToStop(host int) {
	s.t.Helper()
	s.awaitOK(host, defaultAdminAddress+"/safe-to-stop?wait=5s")
}

func (s *site) shutDown() {
	s.t.Helper()
	s.awaitSafeToStop(1)
	s.control("shutdown")
	for _, host := range servers {
		s.nodes[host].awaitSuccess(s.t)
	}
}

// control runs pandoctl on host 1.
func (s *site) control(args ...string) {
	s.t.Helper()
	if out, err := s.command(1, s.pandoctl, args...).CombinedOutput(); err != nil {
		s.t.Fatalf("pandoctl %s: %v: %s", args, err, out)
	}
}

func (s *site) get(host int, target string) (string, error) {
	dial := func(ctx context.Context, _, address string) (net.Conn, error) { return s.lan.Dial(ctx, host, address) }
	web := http.Client{Timeout: patience, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	return bodyOf(web.Get("http://" + target))
}

func (s *site) awaitOK(host int, target string) {
	s.t.Helper()
	eventually(s.t, fmt.Sprint("host ", host, " serves ", target), func() bool {
		_, err := s.get(host, target)
		return err == nil
	})
}

func (s *site) increment(host int) {
	s.t.Helper()
	got, err := s.get(host, defaultHTTPAddress+"/a")
	check(s.t, err)
	s.checkSum(got)
}

func (s *site) checkSum(got string) {
	s.t.Helper()
	s.sum++
	if got != strconv.Itoa(s.sum) {
		s.t.Fatalf("the counter is %q, want %d", got, s.sum)
	}
}
