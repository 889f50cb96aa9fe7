package hosts

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/seedjoin/discovery"
)

// inOwnNetwork is set for a test binary that has its own network and mount namespaces.
const inOwnNetwork = "PANDO_HOSTS_OWN_NETWORK"

// Go's resolver waits 5 s for the first name server, which is longer than a dial or a discovery may take at first.
func TestSystemFirstNameServerIsSilent(t *testing.T) {
	longtest.Only(t)
	if os.Getenv(inOwnNetwork) == "" {
		rerunInOwnNetwork(t)
		return
	}
	serveNames(t, "127.0.0.1:53", false)
	serveNames(t, "127.0.0.2:53", true)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	// No other process is in this network, so fixed ports are free.
	start := func(cfg clusterd.Config, host string, port int) error {
		began, suffix := time.Now(), ":"+strconv.Itoa(port)
		cfg.Listen, cfg.Advertise, cfg.Plaintext, cfg.Services = "127.0.0.1"+suffix, host+suffix, true, []clusterd.Service{client.Gateway()}
		n, err := clusterd.Start(ctx, cfg)
		if err == nil {
			t.Cleanup(func() { _ = n.Close() }) // the test is about joining
			err = n.Ready(ctx)
		}
		t.Logf("%s was ready after %v", cfg.Advertise, time.Since(began))
		return err
	}
	seeds := clusterd.Config{Name: "seeds", Seeds: []string{"a.test:7001", "b.test:7002"}}
	discovered := clusterd.Config{Name: "discovered", Expect: 1, Discovery: discovery.Config{Source: discovery.DNS{Name: "all.test", Port: 7003}}}
	var clusters sync.WaitGroup
	clusters.Go(func() {
		// The first seed starts alone, so it has to learn that the other refuses connections.
		if err := errors.Join(start(seeds, "a.test", 7001), start(seeds, "b.test", 7002)); err != nil {
			t.Error(err)
			return
		}
		c, err := client.Connect(ctx, client.Config{Name: seeds.Name, Nodes: seeds.Seeds})
		if err == nil {
			err = c.Close()
		}
		if err != nil {
			t.Errorf("client: %v", err)
		}
	})
	clusters.Go(func() {
		if err := errors.Join(start(discovered, "127.0.0.1", 7003), start(discovered, "127.0.0.1", 7004)); err != nil {
			t.Error(err)
		}
	})
	clusters.Wait()
}

// rerunInOwnNetwork runs the test in a process that has only a loopback interface, and two name servers on it.
func rerunInOwnNetwork(t *testing.T) {
	require(t)
	conf := filepath.Join(t.TempDir(), "resolv.conf")
	if err := os.WriteFile(conf, []byte("nameserver 127.0.0.1\nnameserver 127.0.0.2\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	const script = `ip link set lo up && mount --bind "$1" /etc/resolv.conf && exec "$2" -test.v -test.run="^$3\$"`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", conf, os.Args[0], t.Name())
	cmd.Env = append(os.Environ(), inOwnNetwork+"=1", "GODEBUG=netdns=go")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	out, err := cmd.CombinedOutput()
	if t.Logf("%s", out); err != nil {
		t.Fatal(err)
	}
}

// serveNames runs a name server. If it answers, every name has the address 127.0.0.1 and no other record.
func serveNames(t *testing.T, address string, answers bool) {
	conn, err := net.ListenPacket("udp", address)
	if err != nil {
		t.Fatal(err)
	}
	var server sync.WaitGroup
	t.Cleanup(func() { conn.Close(); server.Wait() })
	server.Go(func() {
		for query := make([]byte, 4096); ; {
			_, from, err := conn.ReadFrom(query)
			if err != nil {
				return
			}
			if answers {
				_, _ = conn.WriteTo(answer(query), from) // the resolver asks again
			}
		}
	})
}

// answer follows RFC 1035, section 4.1.
func answer(query []byte) []byte {
	const header, typeA = 12, 1
	end := header
	for query[end] != 0 {
		end += 1 + int(query[end])
	}
	question := query[header : end+5]
	if query[end+2] != typeA {
		return append([]byte{query[0], query[1], 0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}, question...)
	}
	reply := append([]byte{query[0], query[1], 0x85, 0x80, 0, 1, 0, 1, 0, 0, 0, 0}, question...)
	return append(reply, 0xc0, header, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, 1)
}
