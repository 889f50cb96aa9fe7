package manual

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const (
	deployment = "docs/entities/deployment.md"
	healthy    = "pandoctl status && pandoctl safe-to-stop $PANDO_ADDRESS && echo exit code 0"
)

// The saved polls keep their votes while each machine is restarted in turn, and when all of them crash.
func TestSystemPollsInProduction(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Need(t, "openssl", "openssl")
	proctest.Need(t, "curl", "curl")
	t.Parallel()
	const post = "curl -sS -X POST -w 'status %{http_code}' $PANDO_HTTP/polls/"
	m := newMachines(t, buildSource(t, savedPollsSource(t)))
	m.install()
	m.await(post+"lunch/1", "status 400", 0)
	m.await(post+strings.Repeat("x", 513)+"/soup", "status 400", 0)
	for i := range m.nodes {
		m.run("curl -fsS -X POST $PANDO_HTTP/polls/lunch/soup", i)
		m.run("systemctl stop polls\nsystemctl start --no-block polls", i)
		m.await(healthy, "exit code 0", 0, 1, 2)
	}
	m.await("pandoctl entity tally lunch | tr -d ' '", `"soup":3`, 0)
	for _, node := range m.nodes {
		node.Kill()
	}
	m.run("systemctl start --no-block polls", 0, 1, 2)
	m.await("echo votes: $(curl -sS $PANDO_HTTP/polls/lunch/soup)", "votes: 3\n", 0, 1, 2)
}

// savedPollsSource returns examples/polls as one file, with the change that the deployment guide describes.
func savedPollsSource(t *testing.T) string {
	all := blocks(t, filepath.Join(root, deployment))
	change := all[slices.IndexFunc(all, func(b block) bool { return strings.Contains(b.text, "saved.Every") })].text
	source := read(t, filepath.Join(root, "examples", "polls", "main.go"))
	source = regexp.MustCompile(`\tservice.Cluster.Services = .*\n`).ReplaceAllLiteralString(source, change)
	source = strings.Replace(source, "import (", fmt.Sprintf("import (%q; %q", module+"/clusterd/sharding/saved", module+"/remote"), 1)
	_, poll, _ := strings.Cut(read(t, filepath.Join(root, "examples", "polls", "poll.go")), "\n)\n")
	return source + poll
}

// The commands of the deployment guide install three machines, and those of the backup guide restore them.
func TestSystemThreeMachinesAndRestore(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Need(t, "openssl", "openssl")
	proctest.Need(t, "curl", "curl")
	t.Parallel()
	const backup = "docs/operations/backup.md"
	m, all := newMachines(t, proctest.Build(t, "examples/orders")), []int{0, 1, 2}
	m.install()
	m.run("curl -fsS $PANDO_HTTP/wallets/ada/deposit -d 100", 0)
	m.follow(backup, "pandoctl backup-cluster backups/monday", 0)
	m.run("curl -fsS $PANDO_HTTP/wallets/ada/deposit -d 600", 0)

	// The machines stop in turn, and the last is not needed.
	m.run("systemctl stop polls", all...)
	m.run("systemctl start --no-block polls", 0, 1)
	m.await("curl -sS $PANDO_HTTP/wallets/ada", `"Cents":700`, 0, 1)

	// All disks are lost.
	m.run("systemctl stop polls\nrm -r /var/lib/polls", all...)
	m.run("systemctl start --no-block polls", all...)
	m.await("curl -sS $PANDO_ADMIN/ready", "PANDO_EXISTING", all...)

	m.follow(backup, "mv -T", all...)
	m.follow(backup, "chown -R polls:", 0)
	m.run("systemctl start --no-block polls", 2, 1, 0)
	m.await("curl -sS $PANDO_HTTP/wallets/ada", `"Cents":100`, all...)
	m.await(healthy, "exit code 0", all...)
}

// machines run a program on loopback, and do what systemd would do for the guides' commands.
type machines struct {
	t                   *testing.T
	program, pandoctl   string
	dir                 string // the working directory, which the machines share
	cluster, web, admin []string
	nodes               [3]*proctest.Process
}

func newMachines(t *testing.T, program string) *machines {
	return &machines{
		t: t, program: program, pandoctl: proctest.Build(t, "clusterd/pandoctl"), dir: t.TempDir(),
		cluster: proctest.Ports(t, 3), web: proctest.Ports(t, 3), admin: proctest.Ports(t, 3),
	}
}

// install follows the section "Three machines".
func (m *machines) install() {
	m.t.Helper()
	all := []int{0, 1, 2}
	m.follow(deployment, "cat > polls.env", 0)
	m.run("cp polls.env /etc/polls.env", all...)
	m.follow(deployment, "useradd", all...)
	m.await(healthy, "exit code 0", all...)
	m.follow(deployment, "PANDO_EXISTING", all...)
}

// follow runs the first shell block of a page that contains text.
func (m *machines) follow(page, text string, machines ...int) {
	m.t.Helper()
	all := blocks(m.t, filepath.Join(root, page))
	i := slices.IndexFunc(all, func(b block) bool { return b.lang == "sh" && strings.Contains(b.text, text) })
	if i < 0 {
		m.t.Fatalf("%s has no commands with %q", page, text)
	}
	m.run(all[i].text, machines...)
}

// run runs a script on each machine in turn. Its systemctl commands take effect before the others.
func (m *machines) run(script string, machines ...int) {
	m.t.Helper()
	for _, i := range machines {
		var commands []string
		for line := range strings.Lines(script) {
			switch line = strings.TrimSpace(line); line {
			case "useradd --system polls", "systemctl enable polls":
			case "systemctl start --no-block polls":
				m.nodes[i] = proctest.StartCommand(m.t, m.command(i, "exec "+m.program))
			case "systemctl stop polls":
				m.stop(i)
			default:
				if strings.Contains(line, "systemctl") {
					m.t.Fatalf("the test does not know the step %q", line)
				}
				commands = append(commands, line)
			}
		}
		if out, err := m.command(i, strings.Join(commands, "\n")).CombinedOutput(); err != nil {
			m.t.Fatalf("machine %d: %s: %v\n%s", i, script, err, out)
		}
	}
}

func (m *machines) stop(i int) {
	m.t.Helper()
	if m.nodes[i] == nil {
		return
	}
	m.nodes[i].Cmd.Process.Signal(syscall.SIGTERM)
	if code := m.nodes[i].Ends(90 * time.Second); code != 0 { // TimeoutStopSec
		m.t.Errorf("machine %d: the node has stopped with exit code %d", i, code)
	}
	m.nodes[i] = nil
}

// command gives a script the machine's paths and the variables of its file, with addresses on loopback.
func (m *machines) command(i int, script string) *exec.Cmd {
	file, data := filepath.Join(m.dir, fmt.Sprint(i, ".env")), filepath.Join(m.dir, fmt.Sprint("data", i))
	local := strings.NewReplacer("/etc/polls.env", file, "/var/lib/polls", data, "pandoctl", m.pandoctl, "polls: ", fmt.Sprint(os.Getuid(), " "))
	cmd := exec.Command("sh", "-ec", local.Replace(script))
	variables, _ := os.ReadFile(file) // the first steps create it
	cmd.Dir, cmd.Env = m.dir, append(strings.Fields(string(variables)), "PATH="+os.Getenv("PATH"), "PANDO_DIR="+data,
		"PANDO_SEEDS="+strings.Join(m.cluster, ","), "PANDO_ADDRESS="+m.cluster[i], "PANDO_HTTP="+m.web[i], "PANDO_ADMIN="+m.admin[i],
		"PANDO_PROBES=") // without probes, a stop does not wait for a load balancer
	return cmd
}

// await repeats a command until its output contains want.
func (m *machines) await(script, want string, machines ...int) {
	m.t.Helper()
	for _, i := range machines {
		proctest.Eventually(m.t, 2*time.Minute, func() error {
			if out, _ := m.command(i, script).CombinedOutput(); !strings.Contains(string(out), want) {
				return fmt.Errorf("machine %d: %s printed %q, want %q", i, script, out, want)
			}
			return nil
		})
	}
}
