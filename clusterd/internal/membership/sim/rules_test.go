package sim

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

var tellRules = flag.Bool("rules", false, "show how the invariants break without each rule")

// TestEachRuleIsNeeded plays the scenario of each rule twice: with the rule no
// invariant breaks and the scenario ends as stored, without it the invariant that
// the rule names breaks.
func TestEachRuleIsNeeded(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	for _, r := range rules.All() {
		t.Run(r.String(), func(t *testing.T) {
			if r.Breaks() == "I3" && !named("I3") {
				t.Skip("who holds a lease is not looked at yet")
			}
			if !named(r.Breaks()) {
				t.Fatalf("%s is not among Invariants", r.Breaks())
			}
			playRule(t, r, filepath.Join("testdata", "rules", r.String()+".txt"))
		})
	}
}

func playRule(t *testing.T, r rules.Rule, file string) {
	t.Helper()
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	beside := otherRules(t, string(want))
	broken := false
	for i, at := range moments(string(want)) {
		scenario := ParseScript(strings.ReplaceAll(string(want), "XXms", at+"ms"))
		got, err := scenario.Run(Config{})
		if err != nil {
			t.Fatalf("with the rule, XX %s: %v", at, err)
		}
		if i == 0 {
			compareScenario(t, file, strings.ReplaceAll(got.Text, at+"ms", "XXms"), string(want))
		}
		if _, err := scenario.Run(Config{Without: rules.Of(beside...)}); err != nil {
			t.Fatalf("with the rule and without those beside it, XX %s: %v", at, err)
		}
		broken = broken || breaks(t, scenario, r, beside)
	}
	if !broken {
		t.Errorf("without the rule nothing breaks %s", r.Breaks())
	}
}

// TestPageListsRulesAndInvariants compares clusterd/internal/membership/sim/README.md with the code.
func TestPageListsRulesAndInvariants(t *testing.T) {
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rules.All() {
		if line := fmt.Sprintf("\n| %s | %s | %s |\n", r, r.Text(), r.Breaks()); !strings.Contains(string(page), line) {
			t.Errorf("clusterd/internal/membership/sim/README.md lacks the line%s", line)
		}
	}
	for _, p := range Invariants() {
		if !strings.Contains(string(page), p.Key) {
			t.Errorf("clusterd/internal/membership/sim/README.md says nothing of %s", p.Key)
		}
	}
}

// moments returns the times to try for XX. Some faults must come in a moment of
// a few milliseconds, which any change of the protocol shifts.
func moments(text string) []string {
	for line := range strings.Lines(text) {
		if list, ok := strings.CutPrefix(line, "# XX:"); ok {
			return strings.Fields(list)
		}
	}
	return []string{"XX"}
}

// otherRules returns the rules of the line "# beside:". They would catch the
// same fault, each in its own way, so they are out in both runs.
func otherRules(t *testing.T, text string) (list []rules.Rule) {
	t.Helper()
	for line := range strings.Lines(text) {
		if names, ok := strings.CutPrefix(line, "# beside:"); ok {
			set, err := rules.Parse(names)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range rules.All() {
				if set.Has(r) {
					list = append(list, r)
				}
			}
		}
	}
	return list
}

func breaks(t *testing.T, scenario Script, r rules.Rule, beside []rules.Rule) bool {
	t.Helper()
	_, err := scenario.Run(Config{Without: rules.Of(append(beside, r)...)})
	var f *Failure
	if !errors.As(err, &f) || f.Invariant != r.Breaks() {
		return false
	}
	if *tellRules {
		t.Logf("without %s: %s: %s", r, f.Invariant, f.Detail)
	}
	return true
}
