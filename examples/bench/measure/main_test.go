package main

import (
	"os"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/bench/measure/trial"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// asMeasure in the environment makes the test binary the command itself.
const asMeasure = "PANDO_MEASURE_TEST_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(asMeasure) != "" {
		main()
	}
	trial.Main()
	os.Exit(m.Run())
}

// TestHelp holds that the help has each command with an example whose flags are
// there, and that each command tells of itself.
func TestHelp(t *testing.T) {
	var out, errs strings.Builder
	if code := run(t.Context(), []string{"-h"}, &out, &errs); code != 0 || errs.Len() > 0 {
		t.Errorf("-h: got exit code %d and %q", code, errs.String())
	}
	for _, c := range commands() {
		if want := "go run ./examples/bench/measure " + c.name + " " + c.example; !strings.Contains(out.String(), want) {
			t.Errorf("got %s\nwant %q in it", out.String(), want)
		}
		var help strings.Builder
		if code := run(t.Context(), []string{c.name, "-h"}, &out, &help); code != 0 || !strings.Contains(help.String(), "  measure "+c.name) {
			t.Errorf("%s -h: got exit code %d and %s", c.name, code, help.String())
		}
		for word := range strings.FieldsSeq(c.example) {
			if strings.HasPrefix(word, "-") && !strings.Contains(help.String(), "\n  "+word+" ") {
				t.Errorf("%s has no flag %s", c.name, word)
			}
		}
	}
}

func TestUsageErrors(t *testing.T) {
	for line, want := range map[string]string{
		"":                      "missing command",
		"failure":               `unknown command "failure"`,
		"failover -n 0":         "-n 0",
		"failover -preset slow": `-preset "slow"`,
		"failover -level most":  `level "most"`,
		"handover now":          `"now"`,
		"join -size -1":         "-size -1",
		"shards -show all":      `-show "all"`,
		"shards -entities 5":    "-entities 5",
		"heartbeats -every 0":   "-every 0s",
		"spread -nodes 1":       "-nodes 1",
	} {
		var errs strings.Builder
		if code := run(t.Context(), strings.Fields(line), &errs, &errs); code != 2 || !strings.Contains(errs.String(), want) {
			t.Errorf("%q: got exit code %d and %q, want 2 and %q", line, code, errs.String(), want)
		}
	}
}

// TestSystemInterrupt ends a run in which nodes are processes of their own: it leaves
// nothing behind.
func TestSystemInterrupt(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	p := proctest.Start(t, asMeasure, "failover", "-n", "1000")
	p.Says(wait, "kill   1:")
	if err := p.Cmd.Process.Signal(os.Interrupt); err != nil {
		t.Skip("no signals here: ", err)
	}
	if code := p.Ends(wait); code != 1 || !strings.HasSuffix(p.Log.String(), "\nmeasure: interrupted\n") {
		t.Errorf("got exit code %d and %s", code, p.Log)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
