package upgradetest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradeSampleFlags replaces the three embedded nodes of each sample in turn, and rolls one back.
// They keep their command lines and directories.
func TestSystemUpgradeSampleFlags(t *testing.T) {
	from, to := startParallel(t)
	for _, sample := range []struct{ name, flags, route, body, reply string }{
		{"orders", "-admin=127.0.0.1:0 -probes=127.0.0.1:0 -drain=10ms", "/wallets/%d/deposit", "1", "%d\n"},
		{"durablechat", "", "/api/rooms/%d/lines", `{"User":"ada","Text":"hello"}`, `"Number":%d,`},
	} {
		t.Run(sample.name, func(t *testing.T) {
			listen, web, dir := proctest.Ports(t, 3), proctest.Ports(t, 3), t.TempDir()
			start := func(i int, program string) *proctest.Process {
				cmd := exec.Command(program, "-listen", listen[i], "-http", web[i], "-seeds", strings.Join(listen, ","), "-dir", filepath.Join(dir, fmt.Sprint(i)))
				cmd.Args = append(cmd.Args, strings.Fields(sample.flags)...)
				cmd.Env = []string{"PANDO_POSTGRES=only for pandoctl", "PANDO_UNKNOWN=1"}
				node := proctest.StartCommand(t, cmd)
				node.Says(settleTime, "serving http://"+web[i])
				return node
			}
			writes := 0
			write := func(i int) {
				writes++
				for id := range 16 {
					target := web[i] + fmt.Sprintf(sample.route, id)
					proctest.Eventually(t, settleTime, func() error { return expect("GET", strings.TrimSuffix(target, "/deposit"), "", "") })
					if err := expect("POST", target, sample.body, fmt.Sprintf(sample.reply, writes)); err != nil {
						t.Fatal(err)
					}
				}
			}
			released, upgraded := from.program(sample.name), to.program(sample.name)
			nodes := []*proctest.Process{start(0, released), start(1, released), start(2, released)}
			write(0)
			for step, program := range []string{upgraded, upgraded, upgraded, released} {
				i := step % len(nodes)
				if err := nodes[i].Cmd.Process.Signal(syscall.SIGTERM); err != nil {
					t.Fatal(err)
				}
				nodes[i].Ends(stopTime)
				nodes[i] = start(i, program)
				write(i)
			}
		})
	}
}
