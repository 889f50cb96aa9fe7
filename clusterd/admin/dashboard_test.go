package admin

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// No single node has all metrics, so this test uses the reference, which is generated from the collector.
func TestDashboardShowsTheApplication(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	dashboard, reference := read("dashboard.json"), read("../../docs/reference/metrics.md")
	for _, name := range regexp.MustCompile(`pando_\w+`).FindAllString(dashboard, -1) {
		if !strings.Contains(reference, "| `"+strings.TrimSuffix(name, "_bucket")+"` |") {
			t.Errorf("the dashboard uses %s, which does not exist", name)
		}
	}
	for _, name := range []string{
		"entity_handler_calls_total", "entity_turn_seconds", "entity_handler_failures_total", "entity_task_attempts_total",
		"entity_sends_parked", "entity_projection_lag_seconds", "database_commit_seconds",
	} {
		if !strings.Contains(dashboard, "pando_"+name) {
			t.Errorf("no panel shows pando_%s", name)
		}
	}
}
