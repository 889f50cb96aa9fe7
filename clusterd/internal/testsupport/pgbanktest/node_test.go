//go:build unix

package pgbanktest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// node is a process that has its own proxy to the database.
type node struct {
	cmd          *exec.Cmd
	exited       chan struct{}
	logPath      string
	address, web string
	proxy        *pgtest.Proxy
}

// start runs a node at a new address. Without seeds it forms a new cluster.
func (b *cluster) start(seeds []*node) *node {
	n := &node{
		cmd: exec.Command(os.Args[0], addresses(seeds)...), exited: make(chan struct{}),
		logPath: filepath.Join(b.TempDir(), "log"), proxy: pgtest.NewProxy(b, b.server.URL()),
	}
	log, err := os.Create(n.logPath)
	b.must(err)
	defer log.Close()
	n.cmd.Env, n.cmd.Stderr = append(os.Environ(), databaseEnv+"="+n.proxy.URL()), log
	_, err = n.cmd.StdinPipe() // the node stops if this process dies
	b.must(err)
	stdout, err := n.cmd.StdoutPipe()
	b.must(err)
	b.must(n.cmd.Start())
	go func() {
		defer close(n.exited)
		_ = n.cmd.Wait() // the result is in ProcessState
	}()
	b.Cleanup(func() {
		n.kill()
		if b.Failed() {
			b.Logf("log of %s:\n%s", n.address, b.logOf(n))
		}
	})
	defer time.AfterFunc(patience, n.kill).Stop()
	_, err = fmt.Fscanln(stdout, &n.address, &n.web)
	b.must(err)
	return n
}

func addresses(nodes []*node) (all []string) {
	for _, n := range nodes {
		all = append(all, n.address)
	}
	return all
}

func (n *node) kill() {
	_ = n.cmd.Process.Kill() // it may have exited
	<-n.exited
}

func (b *cluster) awaitExit(n *node) (code int) {
	b.Helper()
	select {
	case <-n.exited:
	case <-time.After(patience):
		b.Fatalf("%s has not exited", n.address)
	}
	return n.cmd.ProcessState.ExitCode()
}

func (b *cluster) logOf(n *node) string {
	text, err := os.ReadFile(n.logPath)
	b.must(err)
	return string(text)
}

func (b *cluster) awaitLog(n *node, text string) {
	b.Helper()
	b.eventually(func() error {
		if !strings.Contains(b.logOf(n), text) {
			return fmt.Errorf("%s has not logged %q", n.address, text)
		}
		return nil
	})
}

var httpClient = &http.Client{Timeout: callTimeout + 2*time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 2 * accountCount}}

// call is a [bank.Teller]. It avoids the port of a node that has exited, which another process may have taken.
func (n *node) call(ctx context.Context, req bank.Request) (res bank.Response) {
	select {
	case <-n.exited:
		return bank.Response{Outcome: bank.Refused, Error: "the node has exited"}
	default:
	}
	body, _ := json.Marshal(req) // strings and numbers always encode
	post, _ := http.NewRequestWithContext(ctx, "POST", "http://"+n.web, bytes.NewReader(body))
	reply, err := httpClient.Do(post)
	if err == nil {
		defer reply.Body.Close()
		err = json.NewDecoder(reply.Body).Decode(&res)
	}
	if err != nil {
		return bank.Response{Outcome: bank.Unknown, Error: err.Error()}
	}
	return res
}
