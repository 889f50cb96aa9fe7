package main

import (
	"bufio"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemClientsWaitWhileANodeJoins: clients know the address of a node that restarts, and
// ask no probe. The cluster is not down just because that node is not in it yet.
func TestSystemClientsWaitWhileANodeJoins(t *testing.T) {
	proctest.LongOnly(t)
	g := newTestCluster(t, 2, "quorum", "-replicas", "1")
	g.start(0)
	g.cli(0, "ping")
	began := time.Now()
	g.start(1)
	var conn net.Conn
	proctest.Eventually(t, upTime, func() (err error) {
		conn, err = net.Dial("tcp", g.clients[1])
		return err
	})
	defer conn.Close()
	must(t, conn.SetDeadline(time.Now().Add(upTime)))
	_, err := io.WriteString(conn, "GET a\r\n")
	must(t, err)
	reply, err := bufio.NewReader(conn).ReadString('\n')
	must(t, err)
	if took := time.Since(began); strings.Contains(reply, "CLUSTERDOWN") && took < clientWait {
		t.Errorf("got %q after %v, want it to wait for %v", reply, took, clientWait)
	}
}
