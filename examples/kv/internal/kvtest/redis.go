// Package kvtest compares with a real redis-server in tests: it starts one, and makes
// random commands for both.
package kvtest

import (
	"bufio"
	"bytes"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/resp/resptest"
)

// Redis is a connection to a private redis-server. It belongs to one goroutine.
type Redis struct {
	conn net.Conn
	in   *bufio.Reader
}

// StartRedis runs redis-server with extra arguments on a Unix socket until the test ends. If it is
// not installed, the test is skipped, or fails in CI.
func StartRedis(t *testing.T, args ...string) *Redis {
	t.Helper()
	program := proctest.Need(t, "redis-server", "redis-server")
	dir, err := os.MkdirTemp("", "kv") // t.TempDir may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	socket := filepath.Join(dir, "s")
	cmd := exec.Command(program, append([]string{"--port", "0", "--bind", "127.0.0.1", "--unixsocket", socket, "--save", "", "--dir", dir}, args...)...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		os.RemoveAll(dir)
	})
	for end := time.Now().Add(30 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		conn, err := net.Dial("unix", socket)
		if err == nil {
			t.Cleanup(func() { conn.Close() })
			return &Redis{conn, bufio.NewReader(conn)}
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

// Ask sends a command and returns the raw reply.
func (r *Redis) Ask(t *testing.T, words ...[]byte) string {
	t.Helper()
	var w resp.Writer
	w.Array(len(words))
	for _, word := range words {
		w.Bulk(word)
	}
	if _, err := r.conn.Write(w.Buf); err != nil {
		t.Fatal(err)
	}
	var reply bytes.Buffer
	if err := resptest.Read(r.in, &reply); err != nil {
		t.Fatal(err)
	}
	return reply.String()
}

// Words splits a command at spaces.
func Words(command string) (words [][]byte) {
	for w := range strings.FieldsSeq(command) {
		words = append(words, []byte(w))
	}
	return words
}
