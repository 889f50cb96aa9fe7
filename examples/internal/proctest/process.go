package proctest

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// Skip keeps tests with real processes out of go test -short.
func Skip(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("starts real processes")
	}
}

// Need returns the path of a program from a Debian package. If it is not installed, the test is
// skipped, or fails in CI.
func Need(t *testing.T, program, debian string) string {
	t.Helper()
	Skip(t)
	path, err := exec.LookPath(program)
	if err != nil && os.Getenv("CI") == "true" {
		t.Fatalf("%s is not there", program)
	}
	if err != nil {
		t.Skipf("%s is not there: apt-get install %s", program, debian)
	}
	return path
}

// Process is one process of the command.
type Process struct {
	Cmd *exec.Cmd
	Log *Output // what it has printed so far

	t    *testing.T
	done chan struct{}
}

// Output collects what is written to it, from any goroutine. The zero Output is empty.
type Output struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write adds to it and never fails.
func (b *Output) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// String is all that was written.
func (b *Output) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// Start runs the test binary with args and the variable as set, and kills it at the
// end of the test. What it printed is shown if the test has failed.
func Start(t *testing.T, as string, args ...string) *Process {
	t.Helper()
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env = append(os.Environ(), as+"=1")
	return StartCommand(t, cmd)
}

// StartCommand is Start for any command. Log gets stdout and stderr unless cmd redirects them.
func StartCommand(t *testing.T, cmd *exec.Cmd) *Process {
	t.Helper()
	p := &Process{t: t, Cmd: cmd, Log: &Output{}, done: make(chan struct{})}
	if cmd.Stdout == nil {
		cmd.Stdout = p.Log
	}
	if cmd.Stderr == nil {
		cmd.Stderr = p.Log
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { defer close(p.done); _ = cmd.Wait() }()
	t.Cleanup(func() {
		p.Kill()
		if t.Failed() {
			t.Logf("output of %v:\n%s", cmd.Args[1:], p.Log)
		}
	})
	return p
}

// Kill sends SIGKILL and waits for the exit.
func (p *Process) Kill() {
	_ = p.Cmd.Process.Kill() // it may have ended
	<-p.done
}

// Ends waits for the end of the process and returns its exit code.
func (p *Process) Ends(within time.Duration) int {
	p.t.Helper()
	select {
	case <-p.done:
	case <-time.After(within):
		p.t.Fatalf("%v did not end within %v", p.Cmd.Args, within)
	}
	return p.Cmd.ProcessState.ExitCode()
}

// Says waits until the process has printed all of texts.
func (p *Process) Says(within time.Duration, texts ...string) {
	p.t.Helper()
	Eventually(p.t, within, func() error {
		for _, want := range texts {
			if !strings.Contains(p.Log.String(), want) {
				return fmt.Errorf("got output %q, want %q in it", p.Log, want)
			}
		}
		return nil
	})
}

// Ports returns n free loopback addresses, as [launcher.FreeAddresses] does.
func Ports(t *testing.T, n int) []string {
	t.Helper()
	all, err := launcher.FreeAddresses(n)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// ConsecutivePorts is Ports with consecutive ports, as a launcher's nodes need.
func ConsecutivePorts(t *testing.T, n int) []string {
	t.Helper()
	for {
		all := Ports(t, n)
		from, to := netip.MustParseAddrPort(all[0]), netip.MustParseAddrPort(all[n-1])
		if int(to.Port()-from.Port()) == n-1 {
			return all
		}
	}
}

// Poll is the polling interval of Eventually.
const Poll = 50 * time.Millisecond

// Eventually waits until ok returns nil.
func Eventually(t *testing.T, within time.Duration, ok func() error) {
	t.Helper()
	end := time.Now().Add(within)
	for {
		err := ok()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("after %v: %v", within, err)
		}
		time.Sleep(Poll)
	}
}

// LongOnly skips the test unless PANDO_TEST_LONG is set.
func LongOnly(t testing.TB) {
	t.Helper()
	if os.Getenv("PANDO_TEST_LONG") == "" {
		t.Skip("a long test: set PANDO_TEST_LONG=1")
	}
}

// FullOnly is like [LongOnly], but also skips the test with PANDO_TEST_LONG=small, which CI's gate sets.
func FullOnly(t testing.TB) {
	t.Helper()
	if mode := os.Getenv("PANDO_TEST_LONG"); mode == "" || mode == "small" {
		t.Skip("a test of the full run: set PANDO_TEST_LONG=1")
	}
}
