package manual

import (
	"path/filepath"
	"regexp"
	"testing"
)

// A node exits quickly while its database is down or its machine has no address. By default, systemd
// gives up after five starts in 10 s.
func TestUnitsOfSystemdKeepRestarting(t *testing.T) {
	unlimited := regexp.MustCompile(`\[Unit\][^\[]*\n *StartLimitIntervalSec=0\n`)
	delayed := regexp.MustCompile(`\[Service\][^\[]*\n *RestartSec=[1-9]`)
	for _, file := range []string{"docs/entities/deployment.md", "clusterd/admin/pando.service"} {
		if text := read(t, filepath.Join(root, file)); !unlimited.MatchString(text) || !delayed.MatchString(text) {
			t.Errorf("%s: the unit needs StartLimitIntervalSec=0 and RestartSec", file)
		}
	}
}
