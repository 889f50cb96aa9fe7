package consensus

import (
	"bytes"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/rules"
)

var withoutFlag = flag.String("without", "", "the rules to disable in all tests, such as V2-read")

// TestSystemEachDisabledRuleFailsATest runs the other tests of this package once without each rule.
func TestSystemEachDisabledRuleFailsATest(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	runWithout := func(rule string) ([]byte, error) {
		return exec.CommandContext(t.Context(), self, "-test.skip=^TestSystem", "-test.failfast", "-test.timeout=1m", "-without="+rule).CombinedOutput()
	}
	if out, err := runWithout(""); err != nil {
		t.Fatalf("with all rules: %v\n%s", err, out)
	}
	for _, rule := range rulesInSource(t) {
		t.Run(rule.String(), func(t *testing.T) {
			out, err := runWithout(rule.String())
			if !bytes.Contains(out, []byte("--- FAIL")) || bytes.Contains(out, []byte("panic:")) {
				t.Errorf("got the error %v, want a failed assertion; output:\n%s", err, out)
			}
		})
	}
}

// rulesInSource returns the rules that this package can disable, so that a new one needs a test too.
func rulesInSource(t *testing.T) (found []rules.Rule) {
	t.Helper()
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	all, use := rules.All(), regexp.MustCompile(`without\(rules\.(\w+)\)`)
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range use.FindAllStringSubmatch(string(source), -1) {
			i := slices.IndexFunc(all, func(r rules.Rule) bool { return strings.EqualFold(strings.ReplaceAll(r.String(), "-", ""), match[1]) })
			if i < 0 {
				t.Fatalf("%s: no rule is named like the constant %s", file, match[1])
			}
			found = append(found, all[i])
		}
	}
	if len(found) == 0 {
		t.Fatal("the source names no rule")
	}
	slices.Sort(found)
	return slices.Compact(found)
}
