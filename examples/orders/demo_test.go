package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

var kills = flag.Int("kills", 2, "how often TestSystemKillsUnderLoad kills a node")

const (
	asMain   = "PANDO_ORDERS_TEST_MAIN"
	patience = 2 * time.Minute
)

func TestMain(m *testing.M) {
	if os.Getenv(asMain) != "" {
		main()
		return
	}
	os.Unsetenv(postgresEnv)
	m.Run()
}

// request returns an error unless the response has status 200 and contains want.
func request(method, url, body, want string) error {
	r, err := http.NewRequest(method, "http://"+url, strings.NewReader(body))
	if err != nil {
		return err
	}
	response, err := (&http.Client{Timeout: patience}).Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	got, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK || !strings.Contains(string(got), want) {
		return fmt.Errorf("%s %s: got %s %s, want %q", method, url, response.Status, got, want)
	}
	return err
}

func waitReady(t *testing.T, addresses []string) {
	t.Helper()
	for _, address := range addresses {
		proctest.Eventually(t, patience, func() error { return request("GET", address+"/ready", "", "") })
	}
}

func TestSystemLauncherStartsThreeNodes(t *testing.T) {
	proctest.Skip(t)
	t.Run("embedded", func(t *testing.T) { testLauncher(t) })
	t.Run("postgres", func(t *testing.T) { testLauncher(t, "-postgres", postgrestest.Database(t)) })
}

func testLauncher(t *testing.T, flags ...string) {
	listen, web, admins := proctest.ConsecutivePorts(t, 3), proctest.ConsecutivePorts(t, 3), proctest.ConsecutivePorts(t, 3)
	cmd := exec.Command(os.Args[0], append(flags, "-until-eof", "-listen", listen[0], "-http", web[0], "-admin", admins[0])...)
	cmd.Env = append(os.Environ(), asMain+"=1", "TMPDIR="+t.TempDir())
	stdin, err := cmd.StdinPipe()
	check(t, err)
	p := proctest.StartCommand(t, cmd)
	waitReady(t, admins)
	check(t, request("POST", web[0]+"/orders/1", `{"Customer":"cy","Card":"stolen","Seller":"ada","Cents":500}`, "{}"))
	proctest.Eventually(t, patience, func() error { return request("GET", web[2]+"/orders/1/history", "", string(Declined)) })
	check(t, request("POST", web[0]+"/orders/2", `{"Customer":"cy","Seller":"ada","Cents":500}`, "{}"))
	check(t, request("GET", web[1]+"/customers/cy/orders?after=2", "", `"2"`))
	check(t, request("GET", web[2]+"/customers/cy/orders?after=1", "", `["2"]`))
	check(t, stdin.Close())
	if code := p.Ends(patience); code != 0 {
		t.Errorf("got exit code %d, want 0", code)
	}
}

// TestSystemKillsUnderLoad kills each node in turn while a client moves money. The client makes each
// call once, with a deadline of 30 s. No call may fail, and every balance must be exact.
func TestSystemKillsUnderLoad(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	listen, web, admins, dir := proctest.Ports(t, 3), proctest.Ports(t, 3), proctest.Ports(t, 3), t.TempDir()
	start := func(i int) *proctest.Process {
		return proctest.Start(t, asMain, "-listen", listen[i], "-http", web[i], "-admin", admins[i], "-seeds", strings.Join(listen, ","), "-dir", filepath.Join(dir, fmt.Sprint(i)))
	}
	nodes := []*proctest.Process{start(0), start(1), start(2)}
	waitReady(t, admins)
	c, err := client.Connect(t.Context(), client.Config{Name: "orders", Nodes: listen})
	check(t, err)
	defer c.Close()

	l := &load{t: t, via: c, want: map[string]int64{frozenWallet: 0}}
	check(t, Freeze.Call(t.Context(), c, frozenWallet, true))
	stop := l.start()
	defer stop()
	for kill := 0; kill < *kills && !t.Failed(); kill++ {
		l.waitForProgress()
		nodes[kill%3].Kill()
		if kill%2 == 0 { // otherwise the node is back before the others have removed it
			l.waitForProgress()
		}
		nodes[kill%3] = start(kill % 3)
		waitReady(t, admins)
	}
	l.waitForProgress()
	stop()
	proctest.Eventually(t, patience, l.checkBalances) // the last sends may still be on their way
	t.Logf("%d kills, %d successful calls; the slowest took %v", *kills, l.calls, l.slowest)
}

const frozenWallet = "frozen"

// load makes deposits and transfers, and keeps its own books.
type load struct {
	t   *testing.T
	via entity.Caller

	mu      sync.Mutex
	want    map[string]int64
	calls   int
	slowest time.Duration
}

// start returns a function that stops the load and waits for the calls in flight.
func (l *load) start() (stop func()) {
	const workers, wallets = 16, 50
	running, finish := context.WithCancel(context.Background())
	var group sync.WaitGroup
	for seed := range uint64(workers) {
		group.Go(func() {
			rng := rand.New(rand.NewPCG(seed, 0))
			for running.Err() == nil && !l.t.Failed() {
				p := Payment{To: fmt.Sprint(rng.IntN(wallets)), Cents: 1 + rng.Int64N(1000)}
				if rng.IntN(10) == 0 {
					p.To = frozenWallet
				}
				l.depositAndTransfer(fmt.Sprint(rng.IntN(wallets)), p)
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	return func() { finish(); group.Wait() }
}

func (l *load) depositAndTransfer(from string, p Payment) {
	// Depositing twice the amount leaves the funds for a duplicated transfer, which would then show.
	l.call(func(ctx context.Context) (int64, error) { return Deposit.Call(ctx, l.via, from, 2*p.Cents) })
	l.call(func(ctx context.Context) (int64, error) { return Transfer.Call(ctx, l.via, from, p) })
	l.mu.Lock()
	defer l.mu.Unlock()
	l.want[from] += 2 * p.Cents
	if p.To != frozenWallet {
		l.want[from] -= p.Cents
		l.want[p.To] += p.Cents
	}
}

func (l *load) call(f func(context.Context) (int64, error)) {
	ctx, stop := context.WithTimeout(l.t.Context(), 30*time.Second)
	defer stop()
	began := time.Now()
	if _, err := f(ctx); err != nil {
		l.t.Errorf("a call failed after %v: %v", time.Since(began), err)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls++
	l.slowest = max(l.slowest, time.Since(began))
}

// waitForProgress waits for more calls than can complete while a third of the shards is unavailable.
func (l *load) waitForProgress() {
	l.t.Helper()
	calls := func() int {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.calls
	}
	want := calls() + 500
	proctest.Eventually(l.t, patience, func() error {
		if got := calls(); got < want && !l.t.Failed() {
			return fmt.Errorf("%d calls have completed, want %d", got, want)
		}
		return nil
	})
	if l.t.Failed() {
		l.t.FailNow()
	}
}

func (l *load) checkBalances() error {
	for id, want := range l.want {
		got, err := GetWallet.Call(l.t.Context(), l.via, id, entity.None{})
		check(l.t, err)
		if got.Cents != want {
			return fmt.Errorf("wallet %s has %d cents, want %d", id, got.Cents, want)
		}
	}
	return nil
}
