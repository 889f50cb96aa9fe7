package upgradetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradeApp replaces three nodes of package app in turn, and rolls one back. They keep their
// environments, and derive their certificates from the secret.
func TestSystemUpgradeApp(t *testing.T) {
	from, to := startParallel(t)
	released, present := from.program("orders"), to.program("orders")
	t.Run("embedded", func(t *testing.T) {
		dir := t.TempDir()
		rollApp(newShop(t), released, present, func(node int, seeds []string) []string {
			return []string{"PANDO_SEEDS=" + strings.Join(seeds, ","), "PANDO_DIR=" + filepath.Join(dir, fmt.Sprint(node))}
		})
	})
	t.Run("postgres", func(t *testing.T) {
		s, file := newShop(t), filepath.Join(t.TempDir(), "url")
		s.check(os.WriteFile(file, []byte(s.url), 0o600))
		rollApp(s, released, present, func(node int, _ []string) []string {
			if node == 0 {
				return []string{"PANDO_POSTGRES_FILE=" + file}
			}
			return []string{"PANDO_POSTGRES=" + s.url}
		})
	})
}

func rollApp(s *shop, released, present string, backend func(node int, seeds []string) []string) {
	listen, secret := proctest.Ports(s.t, 3), filepath.Join(s.t.TempDir(), "secret")
	s.check(os.WriteFile(secret, []byte("a-join-secret-that-is-not-the-token"), 0o600))
	start := func(i int, program string) shopNode {
		cmd, ports := exec.Command(program), proctest.Ports(s.t, 2)
		cmd.Env = append(backend(i, listen), "PANDO_ADDRESS="+listen[i], "PANDO_HTTP="+ports[0], "PANDO_ADMIN="+ports[1],
			"PANDO_SECRET_FILE="+secret, "PANDO_TOKEN_FILE="+s.secrets)
		return shopNode{s, proctest.StartCommand(s.t, cmd), listen[i], ports[0], ports[1]}
	}
	nodes := []shopNode{start(0, released), start(1, released), start(2, released)}
	for step, program := range []string{present, present, present, released} {
		for _, n := range nodes {
			n.ready()
		}
		i := step % len(nodes)
		stopLoad := nodes[(i+1)%len(nodes)].startLoad()
		nodes[i].await(nodes[i].admin+"/safe-to-stop", "")
		nodes[i].stop()
		nodes[i] = start(i, program).ready()
		stopLoad()
		for range wallets {
			s.check(nodes[i].deposit())
		}
	}
}
