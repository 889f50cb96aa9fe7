package browsertest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemMonitoring sets up three nodes as docs/operations/alerts.md describes.
func TestSystemMonitoring(t *testing.T) {
	proctest.Skip(t)
	program, pandoctl := buildTestdata(t, "billing"), proctest.Build(t, "clusterd/pandoctl")
	onBothBackends(t, func(t *testing.T, database string) {
		ports := proctest.Ports(t, 12)
		s, probes := &store{t: t, listen: ports[:3], admin: ports[3:6], clients: ports[6:9]}, ports[9:]
		for i := range 3 {
			node := exec.Command(program)
			node.Env = []string{"PANDO_POSTGRES=" + database}
			if database == "" {
				node.Env = []string{"PANDO_SEEDS=" + strings.Join(s.listen, ","), "PANDO_SECRET=" + strings.Repeat("5e", 32), "PANDO_DIR=" + t.TempDir()}
			}
			node.Env = append(node.Env, "PANDO_TOKEN="+adminToken, "PANDO_ADDRESS="+s.listen[i], "PANDO_ADMIN="+s.admin[i], "PANDO_HTTP="+s.clients[i], "PANDO_PROBES="+probes[i])
			s.nodes = append(s.nodes, proctest.StartCommand(t, node))
		}
		s.ready()
		t.Run("alerts", func(t *testing.T) { runAlertCommands(t, pandoctl, probes[0], s.nodes[0].Cmd.Env) })
		t.Run("dashboard", func(t *testing.T) {
			otherBackend := "database_"
			if database != "" {
				otherBackend = "store_(copies|nodes|used|free|slow|write|replicas)_"
			}
			checkDashboard(t, s, startPrometheus(t, probes), regexp.MustCompile("pando_(ring_|entity_message_|"+otherBackend+")"))
		})
	})
}

func adminFile(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(root, "clusterd", "admin", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// runAlertCommands runs the commands of the alerts in the environment of the node that is scraped at instance.
func runAlertCommands(t *testing.T, pandoctl, instance string, env []string) {
	rules := strings.ReplaceAll(string(adminFile(t, "alerts.yml")), "{{ $labels.instance }}", instance)
	commands := slices.Compact(regexp.MustCompile(`run: pandoctl [^"]+`).FindAllString(rules, -1))
	if len(commands) == 0 {
		t.Fatal("no alert names a command")
	}
	for _, command := range commands {
		proctest.Eventually(t, pageTime, func() error {
			cmd := exec.Command(pandoctl, strings.Fields(command)[2:]...)
			cmd.Env = env
			if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "members 3") {
				return fmt.Errorf("%s: %v\n%s", command, err, out)
			}
			return nil
		})
	}
}

// startPrometheus returns the address of a server that scrapes the targets.
func startPrometheus(t *testing.T, targets []string) string {
	t.Helper()
	program := proctest.Need(t, "prometheus", "prometheus")
	dir, address := t.TempDir(), proctest.Ports(t, 1)[0]
	config := fmt.Sprintf(`scrape_configs: [{job_name: billing, scrape_interval: 2s, static_configs: [{targets: ["%s"]}]}]`, strings.Join(targets, `", "`))
	if err := os.WriteFile(filepath.Join(dir, "config.yml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	server := exec.Command(program, "--config.file=config.yml", "--storage.tsdb.path=data", "--web.listen-address="+address)
	server.Dir = dir
	proctest.StartCommand(t, server)
	return address
}

// checkDashboard calls entities until every query has data, except those of unused parts.
func checkDashboard(t *testing.T, s *store, prometheus string, unused *regexp.Regexp) {
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal(adminFile(t, "dashboard.json"), &dashboard); err != nil {
		t.Fatal(err)
	}
	queries := []string{"sum(up) == 3"}
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, strings.NewReplacer("$instance", ".*", "$__rate_interval", "1m").Replace(target.Expr))
		}
	}
	s.call(t, "remind", "late", "", http.StatusOK) // a parked send is a problem
	round := 0
	proctest.Eventually(t, pageTime, func() (all error) {
		round++
		s.call(t, "issue", fmt.Sprint(round), "ada", http.StatusOK)
		s.call(t, "mail", "blank", "", http.StatusInternalServerError)
		for i := range 20 {
			s.call(t, "draft", fmt.Sprint(round, "-", i), "ada", http.StatusOK)
			time.Sleep(50 * time.Millisecond)
		}
		for _, query := range queries {
			if err := evaluate(prometheus, query); err != nil && (!errors.Is(err, errNoData) || !unused.MatchString(query)) {
				all = errors.Join(all, fmt.Errorf("%s: %w", query, err))
			}
		}
		return all
	})
	for _, query := range queries {
		if evaluate(prometheus, query) != nil {
			t.Log("not in use:", query)
		}
	}
}

var errNoData = errors.New("no data")

// evaluate returns an error unless a query yields a number.
func evaluate(prometheus, query string) error {
	response, err := http.PostForm("http://"+prometheus+"/api/v1/query", url.Values{"query": {query}})
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var body struct {
		Error string
		Data  struct {
			Result []struct{ Value [2]json.RawMessage }
		}
	}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil {
		return err
	}
	if body.Error != "" {
		return errors.New(body.Error)
	}
	for _, series := range body.Data.Result {
		if string(series.Value[1]) != `"NaN"` {
			return nil
		}
	}
	return errNoData
}
