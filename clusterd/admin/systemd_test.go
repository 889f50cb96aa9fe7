package admin

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// Systemd hears on its socket that a node is ready, lives and stops.
func TestSystemNotifySystemd(t *testing.T) {
	dir, err := os.MkdirTemp("", "n") // the path of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "s")
	socket, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Skipf("no sockets of this kind here: %v", err)
	}
	defer socket.Close()
	t.Setenv("NOTIFY_SOCKET", path)
	t.Setenv("WATCHDOG_USEC", "20000")
	t.Setenv("WATCHDOG_PID", strconv.Itoa(os.Getppid())) // as under a script that starts the node without exec
	node, err := clusterd.Start(t.Context(), clusterd.Config{Name: "test", Listen: "127.0.0.1:0", FoundAlone: true})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if err := NotifySystemd(ctx, node); err != nil {
		t.Fatal(err)
	}
	hear := func(want string) {
		t.Helper()
		text := make([]byte, 4096)
		_ = socket.SetReadDeadline(time.Now().Add(time.Minute)) // a socket that cannot says so when it is read
		for {
			n, err := socket.Read(text)
			if err != nil {
				t.Fatalf("%s did not come: %v", want, err)
			}
			if slices.Contains(strings.Split(string(text[:n]), "\n"), want) {
				return
			}
		}
	}
	hear("READY=1")
	hear("STATUS=up")
	hear("WATCHDOG=1")
	stop()
	hear("STOPPING=1")
	if err := node.Close(); err != nil {
		t.Error(err)
	}
	t.Setenv("NOTIFY_SOCKET", path+"/none")
	if err := NotifySystemd(t.Context(), node); err == nil {
		t.Error("a socket that is not there is no error")
	}
}
