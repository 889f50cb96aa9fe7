package main

import (
	"net"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// pubsubTalks is what two connections say, one in each version of the protocol.
var pubsubTalks = map[string]string{
	"RESP2": `publish news x; pubsub channels; subscribe news b news; get a; publish news x; pubsub channels; cluster info
		ping; ping x; ping x y; nonsense; get; subscribe; psubscribe n* ?; unsubscribe b c; unsubscribe; set a 1; punsubscribe ?; punsubscribe
		unsubscribe; unsubscribe zz; punsubscribe; get a; publish news; subscribe q; reset; pubsub channels`,
	"RESP3": `subscribe news b; psubscribe n*; ping; ping x; get a; pubsub channels; pubsub channels n*; pubsub numsub news x; pubsub numpat
		pubsub numsub; unsubscribe nobody; unsubscribe b; unsubscribe; unsubscribe; punsubscribe; punsubscribe n*`,
}

// TestSystemPubSub: who subscribes on one node hears what is published on another, and
// each reply is that of a real server.
func TestSystemPubSub(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	g := newTestCluster(t, 2, levelMemory, "-proxy")
	g.start(0, 1)
	g.checked(upTime, 0, 1)

	real := proctest.Ports(t, 1)[0]
	_, port, _ := net.SplitHostPort(real)
	proctest.StartCommand(t, exec.Command("redis-server", "--port", port, "--save", "", "--dir", t.TempDir())).Says(upTime, "Ready to accept")
	for version, talk := range pubsubTalks {
		lines := strings.FieldsFunc(talk, func(r rune) bool { return r == ';' || r == '\n' })
		want, got := converse(t, real, version, lines), converse(t, g.clients[0], version, lines)
		for i, line := range lines {
			if strings.TrimSpace(line) == "pubsub channels" { // which have no order
				got[i], want[i] = inOrder(got[i]), inOrder(want[i])
			}
			if got[i] != want[i] {
				t.Errorf("%s, %s: got %q, want %q", version, strings.TrimSpace(line), got[i], want[i])
			}
		}
	}

	reader := proctest.StartCommand(t, exec.Command("redis-cli", "-p", g.port(0), "psubscribe", "n?ws"))
	reader.Says(upTime, "psubscribe")
	if out := g.cli(1, "publish", "news", "from the other node"); out != "0" {
		t.Errorf("publish: got %q, want 0: replies count the clients of one node", out)
	}
	reader.Says(upTime, "from the other node")
}

func inOrder(reply string) string {
	lines := strings.Split(reply, "\r\n")
	slices.Sort(lines)
	return strings.Join(lines, "\r\n")
}

// converse returns what a server says to each line. A PING after each tells the end.
func converse(t *testing.T, address, version string, lines []string) (replies []string) {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(upTime))
	buffer := make([]byte, 1<<16)
	for i, line := range append([]string{"hello " + strings.TrimPrefix(version, "RESP")}, lines...) {
		mark, reply := "mark"+strconv.Itoa(i), ""
		if _, err := conn.Write([]byte(strings.TrimSpace(line) + "\r\nping " + mark + "\r\n")); err != nil {
			t.Fatal(err)
		}
		for !strings.HasSuffix(reply, mark+"\r\n") {
			n, err := conn.Read(buffer)
			if err != nil {
				t.Fatalf("%s: %q, then %v", line, reply, err)
			}
			reply += string(buffer[:n])
		}
		replies = append(replies, reply)
	}
	return replies[1:]
}
