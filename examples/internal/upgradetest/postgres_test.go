package upgradetest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradePostgresSchema upgrades the sample orders, whose role may not change the schema. Its
// nodes also switch from seeds to the database. TestSystemUpgradeTyped covers nodes that migrate themselves.
func TestSystemUpgradePostgresSchema(t *testing.T) {
	released, present := buildOrders(t, release3)
	t.Parallel()
	s := newShop(t)
	founder := s.start(released, "-seeds=SELF").ready()
	s.restrictRole()
	old := s.start(released, "-seeds="+founder.listen).ready()
	founder.stop()
	stopLoad := old.startLoad()

	upgraded := s.start(present).ready()
	upgraded.Says(settleTime, "pandoctl postgres-sql -schema pando")
	upgraded.await(upgraded.admin+"/metrics", `database_degraded",severity="warning"} 1`)
	script, err := postgres.Config{}.SQL()
	s.check(err)
	proctest.Eventually(t, settleTime, func() error { return s.exec(script) })
	s.start(released, "-seeds="+old.listen).ready().stop() // a rollback still works
	stopLoad()
	old.stop()

	proctest.Eventually(t, settleTime, func() error { return expect("POST", upgraded.admin+"/finalize", "", "finalized") })
	proctest.Eventually(t, settleTime, func() error {
		return s.owner.QueryRow(t.Context(), `SELECT FROM pando.migrations WHERE version = 2`).Scan()
	})
	upgraded.await(upgraded.admin+"/metrics", `database_degraded",severity="warning"} 0`)
	upgraded.Kill()
	s.start(released, "-seeds=SELF").Says(settleTime, "the schema has version 2, and this release supports versions up to 1")
	last := s.start(present, "-secrets=").ready() // the role can store a generated secret
	last.await(last.admin+"/metrics", "protocol_finalized 4")
	for range wallets {
		s.check(last.deposit())
	}
}

// TestSystemUpgradePostgresStart rolls the sample orders forward and back. Its nodes have only the URL of
// the database, through which they find each other and share the secret of their certificates.
func TestSystemUpgradePostgresStart(t *testing.T) {
	fromEach(t, []release{release4, release5, newest}, rollPostgresStart)
}

func rollPostgresStart(t *testing.T, from, to build) {
	released, present := from.program("orders"), to.program("orders")
	s := newShop(t)
	running := s.start(released, "-secrets=").ready()
	for _, program := range []string{present, released} {
		stopLoad := running.startLoad()
		next := s.start(program, "-secrets=").ready()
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

// buildOrders returns the executables of the sample orders.
func buildOrders(t *testing.T, r release) (released, present string) {
	from, to := builds(t, r)
	return from.program("orders"), to.program("orders")
}

const (
	shopSecret = "0123456789abcdef0123456789abcdef" // the join secret and the admin token
	wallets    = 16
)

// shop is the sample orders on its own database server.
type shop struct {
	t            *testing.T
	owner        *pgx.Conn
	url, secrets string
	deposits     int
}

func newShop(t *testing.T) *shop {
	s := &shop{t: t, url: postgrestest.Start(t).URL(), secrets: filepath.Join(t.TempDir(), "secrets")}
	var err error
	s.owner, err = pgx.Connect(t.Context(), s.url)
	s.check(cmp.Or(err, os.WriteFile(s.secrets, []byte(shopSecret), 0o600)))
	t.Cleanup(func() { s.owner.Close(context.Background()) })
	return s
}

func (s *shop) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) exec(sql string) error {
	_, err := s.owner.Exec(s.t.Context(), sql)
	return err
}

// restrictRole gives later nodes only the privileges that the manual lists.
func (s *shop) restrictRole() {
	s.check(s.exec(`CREATE ROLE app LOGIN PASSWORD 'p'; GRANT USAGE ON SCHEMA pando TO app;
		GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA pando TO app`))
	u, err := url.Parse(s.url)
	s.check(err)
	u.User = url.UserPassword("app", "p")
	s.url = u.String()
}

type shopNode struct {
	*shop
	*proctest.Process
	listen, web, admin string
}

// start starts a node at a new address, for which SELF stands in the flags.
func (s *shop) start(program string, flags ...string) shopNode {
	ports := proctest.Ports(s.t, 3)
	cmd := exec.Command(program, "-until-eof", "-postgres", s.url, "-secrets", s.secrets, "-listen", ports[0], "-http", ports[1], "-admin", ports[2])
	for _, flag := range flags {
		cmd.Args = append(cmd.Args, strings.ReplaceAll(flag, "SELF", ports[0]))
	}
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
