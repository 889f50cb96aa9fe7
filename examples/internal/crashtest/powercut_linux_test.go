package crashtest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemPowerCutsLoseNoAcknowledgedWrite cuts the power of three nodes of the orders sample while they take
// deposits. Only two nodes return for the audit, because any two disks must hold every acknowledged write.
func TestSystemPowerCutsLoseNoAcknowledgedWrite(t *testing.T) {
	proctest.FullOnly(t)
	proctest.Skip(t)
	t.Parallel()
	s := newShop(t)
	s.start(0, 1, 2)
	for _, round := range []struct {
		name     string
		cuts     [][]int // the writes continue between these
		returned []int
		last     int
	}{
		{"all nodes together", [][]int{{0, 1, 2}}, []int{0, 1}, 2},
		{"one node, and then the others", [][]int{{1}, {0, 2}}, []int{1, 2}, 0},
		{"all nodes together again", [][]int{{2, 1, 0}}, []int{0, 2}, 1},
	} {
		s.await("/safe-to-stop", 0, 1, 2)
		stop := s.startDeposits()
		for _, nodes := range round.cuts {
			s.awaitDeposits()
			s.cutPower(nodes...)
		}
		stop()
		s.start(round.returned...)
		s.audit(round.returned[0])
		if t.Failed() {
			t.Fatalf("writes were lost or repeated when %s lost power", round.name)
		}
		t.Logf("%s: all %d acknowledged deposits are there", round.name, s.deposits.Load())
		s.start(round.last)
	}
}

// shop is a cluster of the orders sample, and the books of its callers.
type shop struct {
	t                  *testing.T
	program            string
	listen, web, admin []string
	disks              [3]*disk
	nodes              [3]*proctest.Process

	balances [16]int      // acknowledged, by wallet; each belongs to its depositor while that runs
	deposits atomic.Int64 // their sum
}

func newShop(t *testing.T) *shop {
	enterMountNamespace(t)
	s := &shop{t: t, listen: proctest.Ports(t, 3), web: proctest.Ports(t, 3), admin: proctest.Ports(t, 3)}
	for i := range s.disks {
		s.disks[i] = newDisk(t)
	}
	s.program = proctest.Build(t, "examples/orders")
	return s
}

// start returns when the nodes are ready.
func (s *shop) start(nodes ...int) {
	s.t.Helper()
	for _, i := range nodes {
		cmd := exec.Command(s.program, "-listen", s.listen[i], "-http", s.web[i], "-admin", s.admin[i],
			"-seeds", strings.Join(s.listen, ","), "-symmetric", "-dir", filepath.Join(s.disks[i].dir, "data"))
		cmd.Env = []string{}
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // a surviving node would keep the mounts
		s.nodes[i] = proctest.StartCommand(s.t, cmd)
	}
	s.await("/ready", nodes...)
}

func (s *shop) await(probe string, nodes ...int) {
	s.t.Helper()
	for _, i := range nodes {
		proctest.Eventually(s.t, patience, func() error { return call(s.t.Context(), "GET", s.admin[i]+probe, "", nil) })
	}
}

// cutPower shuts the file systems down under the running nodes, and only then kills them.
func (s *shop) cutPower(nodes ...int) {
	s.t.Helper()
	var cuts []func()
	for _, i := range nodes {
		cuts = append(cuts, s.disks[i].prepareCut())
	}
	for _, cut := range cuts {
		cut()
	}
	for _, i := range nodes {
		s.nodes[i].Kill()
	}
	for _, i := range nodes {
		s.disks[i].remount()
	}
}

// startDeposits runs one depositor per wallet until stop is called.
func (s *shop) startDeposits() (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var depositors sync.WaitGroup
	for wallet := range s.balances {
		depositors.Go(func() {
			for attempt := wallet; ctx.Err() == nil; attempt++ {
				s.deposit(ctx, attempt%len(s.nodes), wallet)
				time.Sleep(5 * time.Millisecond)
			}
		})
	}
	s.t.Cleanup(depositors.Wait)
	return func() { cancel(); depositors.Wait() }
}

// deposit makes one attempt to add a cent. Its idempotency key makes an unknown outcome safe to repeat.
func (s *shop) deposit(ctx context.Context, node, wallet int) {
	got, want := 0, s.balances[wallet]+1
	if call(ctx, "POST", fmt.Sprint(s.web[node], "/wallets/", wallet, "/deposit"), fmt.Sprint(want), &got) != nil {
		return
	}
	if got != want {
		s.t.Errorf("wallet %d: a deposit returned %d cents, want %d", wallet, got, want)
	}
	s.balances[wallet] = got
	s.deposits.Add(1)
}

func (s *shop) awaitDeposits() {
	s.t.Helper()
	want := s.deposits.Load() + 1000
	proctest.Eventually(s.t, patience, func() error {
		if got := s.deposits.Load(); got < want {
			return fmt.Errorf("%d deposits are acknowledged, want %d", got, want)
		}
		return nil
	})
}

// audit allows one more cent per wallet, from the deposit that was in flight.
func (s *shop) audit(node int) {
	s.t.Helper()
	for wallet, want := range s.balances {
		var got struct{ Cents int }
		proctest.Eventually(s.t, patience, func() error {
			return call(s.t.Context(), "GET", fmt.Sprint(s.web[node], "/wallets/", wallet), "", &got)
		})
		if got.Cents != want && got.Cents != want+1 {
			s.t.Errorf("wallet %d has %d cents, but %d were acknowledged", wallet, got.Cents, want)
		}
	}
}

// call decodes the response into result, unless that is nil. A POST carries the idempotency key and one cent.
func call(ctx context.Context, method, target, key string, result any) error {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+target, nil)
	if err != nil {
		return err
	}
	if method == "POST" {
		request.Body = io.NopCloser(strings.NewReader("1"))
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("%s: %s: %s", target, response.Status, body)
	case err != nil || result == nil:
		return err
	}
	return json.Unmarshal(body, result)
}
