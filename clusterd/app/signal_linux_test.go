package app

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
)

func startProcess(t *testing.T, env ...string) (*exec.Cmd, *output) {
	program, err := os.Executable()
	check(t, err)
	cmd, log := exec.CommandContext(within(t, patience), program), new(output)
	cmd.Env = append(env, roleVariable+"=node", envToken+"="+token, envAdmin+"=127.0.0.1:0", envHTTP+"=127.0.0.1:0")
	cmd.Dir, cmd.Stderr = t.TempDir(), log
	check(t, cmd.Start())
	t.Cleanup(func() { log.review(t, "node") })
	return cmd, log
}

func TestSystemSignalWhileConnecting(t *testing.T) {
	silent, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	check(t, err)
	defer silent.Close()
	check(t, silent.SetDeadline(time.Now().Add(patience)))
	node, _ := startProcess(t, envPostgres+"=postgres://shop@"+silent.Addr().String()+"/shop")
	conn, err := silent.Accept()
	check(t, err)
	defer conn.Close()
	check(t, node.Process.Signal(syscall.SIGTERM))
	check(t, node.Wait())
}

func TestSystemSecondSignalEndsAHungStart(t *testing.T) {
	dir := t.TempDir()
	pipe := filepath.Join(dir, "shards.db") // stands in for a disk that hangs
	check(t, syscall.Mkfifo(pipe, 0o600))
	node, log := startProcess(t, envDir+"="+dir, envSeeds+"="+withOneSeed(t)[envSeeds], envSecret+"="+oldSecret)
	eventually(t, "the node reads its store", func() bool {
		writer, err := os.OpenFile(pipe, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if err == nil {
			t.Cleanup(func() { writer.Close() })
		}
		return err == nil
	})
	go func() {
		for node.Process.Signal(syscall.SIGTERM) == nil {
			time.Sleep(20 * time.Millisecond)
		}
	}()
	if err := node.Wait(); !strings.Contains(log.String(), clusterd.ErrInterrupted.Error()) {
		t.Errorf("got %v, want ErrInterrupted", err)
	}
}
