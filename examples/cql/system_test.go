package main

import (
	"fmt"
	"net"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/proctest"
)

const upTime = time.Minute

// rows returns the first addresses of n rows that are free, each with a port of its own.
func rows(t *testing.T, n int) (first []string) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("this machine may have no 127.0.0.2")
	}
	for range 100 {
		address := proctest.Ports(t, 1)[0]
		if endpoint.CheckFree("clients", nodeAddresses(address)) == nil {
			if first = append(first, address); len(first) == n {
				return first
			}
		}
	}
	t.Fatal("no port is free on all addresses")
	return nil
}

// connectTCP connects to a real server and completes the handshake.
func connectTCP(t *testing.T, address string) *testClient {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	v := &testClient{t: t, conn: conn}
	if got := v.ask(native.OpStartup, "\x00\x01\x00\x0bCQL_VERSION\x00\x053.0.0"); got != "ready" {
		t.Fatalf("startup: got %s", got)
	}
	return v
}

// TestSystemLauncher runs the launcher as a person does: three nodes come up, one of them is
// killed, which costs no row, and SIGTERM stops the others.
func TestSystemLauncher(t *testing.T) {
	proctest.Skip(t)
	addresses := rows(t, 2)
	p := proctest.Start(t, asCQL, "-fast", "-listen", addresses[0], "-clients", addresses[1])
	host, port, _ := net.SplitHostPort(addresses[1])
	p.Says(upTime, "all 3 nodes are up", "cqlsh "+host+" "+port)
	clients := nodeAddresses(addresses[1])
	a, c := connectTCP(t, clients[0]), connectTCP(t, clients[2])
	if got := a.cql(keyspace); !strings.HasSuffix(got, "created") {
		t.Fatalf("got %s", got)
	}
	expectAnswers(a, "CREATE TABLE shop.kv (k text PRIMARY KEY, v text)", "created", "INSERT INTO shop.kv (k, v) VALUES ('a', '1')", "void")

	var pid int
	_, line, _ := strings.Cut(p.Log.String(), "node "+clients[1]+" is process ")
	if _, err := fmt.Sscan(line, &pid); err != nil {
		t.Fatal(err)
	}
	child, err := os.FindProcess(pid)
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Kill(); err != nil {
		t.Fatal(err)
	}
	p.Says(upTime, "node "+clients[1]+" exited: signal: killed", "the other nodes keep running")
	proctest.Eventually(t, upTime, func() error {
		if got := c.cql("SELECT v FROM shop.kv WHERE k = 'a'"); got != "1" {
			return fmt.Errorf("got %s", got)
		}
		return nil
	})

	if err := p.Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if code := p.Ends(2*leaveTimeout + upTime); code != 0 {
		t.Errorf("got exit code %d after SIGTERM, want 0", code)
	}
	p.Says(upTime, "node "+clients[2]+" has stopped\n", "node "+clients[0]+" has stopped\n")
}

// TestSystemUsageErrors: usage errors say how to call the command.
func TestSystemUsageErrors(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	taken, free := l.Addr().String(), proctest.Ports(t, 2)
	node := []string{"node", "-listen", "127.0.0.1:1", "-clients", taken, "-seeds", "127.0.0.1:1"}
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"node"}, "-listen is missing"},
		{[]string{"node", "-listen", "127.0.0.1:1", "-clients", taken}, "-seeds is missing"},
		{[]string{"node", "-listen", "127.0.0.1:1", "-clients", "nonsense", "-seeds", "127.0.0.1:1"}, `-clients "nonsense" is not HOST:PORT`},
		{node, taken + " is in use by another process: choose another address with -clients"},
		{append(node, "-replicas", "9"), "-replicas 9: want 1 to 7"},
		{append(node, "-max-frame", "1kb"), "-max-frame 1kb: want 64kb to 256mb"},
		{append(node, "-users", "/none"), "-users: open /none"},
		{append(node, "-client-tls-cert", "x"), "-client-tls-cert and -client-tls-key must be used together"},
		{[]string{"-clients", "localhost:9042"}, "-clients localhost:9042: want an IP address"},
		{[]string{"-clients", taken}, taken + " is in use by another process"},
		{[]string{"-listen", free[0], "-clients", free[1], "-admin", taken}, taken + " is in use by another process"},
		{[]string{"nonsense"}, `unknown command "nonsense"`},
	} {
		p := proctest.Start(t, asCQL, c.args...)
		if code := p.Ends(upTime); code != 2 || !strings.Contains(p.Log.String(), c.want) {
			t.Errorf("%v: got exit code %d and %q, want 2 and %q", c.args, code, p.Log, c.want)
		}
	}
}
