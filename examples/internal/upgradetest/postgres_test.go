package upgradetest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradePostgresStart rolls the sample orders forward and back. Its nodes have only the URL of
// the database, through which they find each other and share the secret of their certificates.
func TestSystemUpgradePostgresStart(t *testing.T) {
	from, to := startParallel(t)
	released, present := from.program("orders"), to.program("orders")
	s := newShop(t)
	running := s.start(released).ready()
	for _, program := range []string{present, released} {
		stopLoad := running.startLoad()
		next := s.start(program).ready()
		next.await(next.admin+"/cluster", running.listen)
		stopLoad()
		stopLoad = next.startLoad()
		running.stop()
		stopLoad()
		for range wallets {
			s.check(next.deposit())
		}
		running = next
	}
}

const (
	shopSecret = "0123456789abcdef0123456789abcdef" // the join secret and the admin token
	wallets    = 16
)

// shop is the sample orders on its own database server.
type shop struct {
	t            *testing.T
	url, secrets string
	deposits     int
}

func newShop(t *testing.T) *shop {
	s := &shop{t: t, url: postgrestest.Start(t).URL(), secrets: filepath.Join(t.TempDir(), "secrets")}
	s.check(os.WriteFile(s.secrets, []byte(shopSecret), 0o600))
	return s
}

func (s *shop) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

type shopNode struct {
	*shop
	*proctest.Process
	listen, web, admin string
}

// start starts a node at a new address.
func (s *shop) start(program string) shopNode {
	ports := proctest.Ports(s.t, 3)
	cmd := exec.Command(program, "-until-eof", "-postgres", s.url, "-single", "-listen", ports[0], "-http", ports[1], "-admin", ports[2])
	cmd.Env = []string{"PANDO_TOKEN=" + shopSecret}
	_, err := cmd.StdinPipe()
	s.check(err)
	return shopNode{s, proctest.StartCommand(s.t, cmd), ports[0], ports[1], ports[2]}
}

func (n shopNode) await(target, want string) {
	n.shop.t.Helper()
	proctest.Eventually(n.shop.t, settleTime, func() error { return expect("GET", target, "", want) })
}

func (n shopNode) ready() shopNode {
	n.shop.t.Helper()
	n.await(n.admin+"/ready", "")
	return n
}

func (n shopNode) stop() {
	n.check(n.Cmd.Process.Signal(syscall.SIGTERM))
	n.Ends(stopTime)
}

// deposit adds a cent to the next wallet, and checks its balance.
func (n shopNode) deposit() error {
	wallet, balance := n.deposits%wallets, n.deposits/wallets+1
	n.deposits++
	return expect("POST", fmt.Sprint(n.web, "/wallets/", wallet, "/deposit"), "1", fmt.Sprintln(balance))
}

// startLoad makes deposits, none of which may fail.
func (n shopNode) startLoad() (stop func()) {
	ctx, cancel := context.WithCancel(n.shop.t.Context())
	var load sync.WaitGroup
	var err error
	load.Go(func() {
		for ; err == nil && ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
			err = n.deposit()
		}
	})
	return func() {
		cancel()
		load.Wait()
		n.check(err)
	}
}

// expect returns an error unless the response is a success that contains want.
func expect(method, target, body, want string) error {
	request, err := http.NewRequest(method, "http://"+target, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+shopSecret)
	response, err := (&http.Client{Timeout: settleTime}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	got, err := io.ReadAll(response.Body)
	if response.StatusCode/100 != 2 || !strings.Contains(string(got), want) {
		return fmt.Errorf("%s: got %s: %.500s; want %q", target, response.Status, got, want)
	}
	return err
}
