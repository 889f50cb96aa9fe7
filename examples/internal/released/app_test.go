package released

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemApp starts the sample orders, which package app configures from the environment, in the working
// directory of a release. Package upgradetest covers the remaining variables.
func TestSystemApp(t *testing.T) {
	longOnly(t)
	forEachArchive(t, "app.zip", func(t *testing.T, dir string) {
		startApp(t, dir).depositAndKill("", 1)
		startProductionApp(t, dir).depositAndKill(adminToken, 1)
	}, func(t *testing.T, dir string) {
		adoptStores(t, dir)
		text, err := os.ReadFile(filepath.Join(dir, "data", "pando-dev.json"))
		must(t, err)
		var access struct{ Token string }
		must(t, json.Unmarshal(text, &access))
		startApp(t, dir).depositAndKill(access.Token, 2)
		startApp(t, t.TempDir(), "PANDO_DEVELOPMENT=1", "PANDO_DIR="+filepath.Join(dir, "data")).depositAndKill(access.Token, 3)
		startProductionApp(t, dir).depositAndKill(adminToken, 2)
	})
}

type appNode struct {
	t          *testing.T
	process    *proctest.Process
	web, admin string
}

// startApp starts a development node, unless env selects another mode.
func startApp(t *testing.T, dir string, env ...string) appNode {
	ports := proctest.Ports(t, 2)
	cmd := exec.Command(build(t, "examples/orders"))
	cmd.Dir, cmd.Env = dir, append(env, "PANDO_HTTP="+ports[0], "PANDO_ADMIN="+ports[1])
	return appNode{t, proctest.StartCommand(t, cmd), ports[0], ports[1]}
}

func startProductionApp(t *testing.T, dir string) appNode {
	ports := proctest.Ports(t, 2)
	n := startApp(t, dir, "PANDO_NAME=shop", "PANDO_DIR=production", "PANDO_ADDRESS="+ports[0], "PANDO_SEEDS="+ports[0],
		"PANDO_PROBES="+ports[1], "PANDO_SECRET=the-join-secret-of-the-recorded-node", "PANDO_TOKEN="+adminToken)
	n.await("GET", ports[1]+"/ready", "", "")
	return n
}

// depositAndKill adds a cent to a wallet. It also checks that the token is accepted, if there is one.
func (n appNode) depositAndKill(token string, wantBalance int) {
	n.await("GET", n.admin+"/ready", "", "")
	equal(n.t, "balance", n.await("POST", n.web+"/wallets/ada/deposit", "1", ""), fmt.Sprintln(wantBalance))
	if token != "" {
		n.await("GET", n.admin+"/state?kind=wallet&id=ada", "", token)
	}
	n.process.Kill()
}

// await repeats a request until it succeeds, and returns the response.
func (n appNode) await(method, target, body, token string) (reply string) {
	key := time.Now().Format(time.RFC3339Nano)
	proctest.Eventually(n.t, time.Minute, func() error {
		request, err := http.NewRequest(method, "http://"+target, strings.NewReader(body))
		must(n.t, err)
		request.Header.Set("Idempotency-Key", key)
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		response, err := (&http.Client{Timeout: time.Minute}).Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		if reply = string(text); response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s: got %s: %s", target, response.Status, text)
		}
		return err
	})
	return reply
}
