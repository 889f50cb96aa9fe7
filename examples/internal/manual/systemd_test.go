package manual

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestUnitsOfSystemd(t *testing.T) {
	for _, file := range []string{"docs/entities/deployment.md", "clusterd/admin/pando.service"} {
		text := read(t, filepath.Join(root, file))
		unit := parseUnit(text)
		for _, tt := range []struct{ key, want, otherwise string }{
			{"Unit.StartLimitIntervalSec", "0", "systemd gives up on a node whose database is down"},
			{"Unit.After", "multi-user.target", "a node that waits for others holds up the boot"},
			{"Service.RestartSec", "", "a failing node restarts ten times a second"},
			{"Service.RestartForceExitStatus", "SIGHUP", "a node that SIGHUP kills stays down"},
			{"Service.RestartPreventExitStatus", "0", "a node that is stopped before it is ready restarts"},
			{"Service.WatchdogSec", "", "a frozen node is not replaced"},
			{"Service.User", "", "the node runs as root"},
			{"Service.StateDirectoryMode", "0700", "other users can enter the directory"},
			{"Service.ProtectSystem", "strict", "the node can write outside its directory"},
		} {
			if got := unit[tt.key]; len(got) == 0 || tt.want != "" && !slices.Contains(got, tt.want) {
				t.Errorf("%s: %s is %q, so %s", file, tt.key, got, tt.otherwise)
			}
		}
		if unit["Service.DynamicUser"] != nil {
			t.Errorf("%s: with DynamicUser, moving the directory aside moves only a link", file)
		}
		if families := unit["Service.RestrictAddressFamilies"]; families != nil && !slices.Contains(families, "AF_NETLINK") {
			t.Errorf("%s: without AF_NETLINK, a node cannot list its addresses", file)
		}
		for _, want := range []string{"useradd --system " + strings.Join(unit["Service.User"], ""), "systemctl start --no-block", "PANDO_TOKEN="} {
			if !strings.Contains(text, want) {
				t.Errorf("%s: the steps lack %q", file, want)
			}
		}
	}
}

// parseUnit returns the words of each setting of the unit in text, by "Section.Key".
func parseUnit(text string) map[string][]string {
	unit, section := map[string][]string{}, ""
	for line := range strings.Lines(regexp.MustCompile(`(?s)\[Unit\].*?WantedBy=\S+`).FindString(text)) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			section = strings.Trim(line, "[]")
		} else if key, value, ok := strings.Cut(line, "="); ok {
			unit[section+"."+key] = strings.Fields(value)
		}
	}
	return unit
}
