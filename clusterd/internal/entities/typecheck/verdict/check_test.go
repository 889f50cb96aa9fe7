package verdict

import (
	"slices"
	"strings"
	"testing"
)

// input is a call of Matched, or a round.
type input struct {
	matched                     bool
	unknown, complete, recorded bool // unknown: a shard lists a name that the program lacks
	conflicts                   Conflicts
}

func allInputs() []input {
	all := []input{{matched: true}}
	for _, conflicts := range []Conflicts{{}, {Changed: []string{"changed"}}, {Renamed: []string{"renamed"}}, {Unchecked: []string{"kind"}}} {
		for bits := range 8 {
			all = append(all, input{unknown: bits&1 != 0, complete: bits&2 != 0, recorded: bits&4 != 0, conflicts: conflicts})
		}
	}
	return all
}

func play(cfg Config, inputs []input) (v Verdict, next Next) {
	cfg.Declares = func(name string) bool { return name == "declared" }
	c := New(cfg)
	for _, in := range inputs {
		if in.matched {
			c.Matched()
			continue
		}
		names := map[string]bool{"declared": true}
		if in.unknown {
			names["unknown"] = true
		}
		c.Listed(names, in.complete)
		next = c.Reviewed(in.conflicts, in.recorded)
	}
	return c.Verdict(), next
}

// checkRules states the rules in terms of the whole history.
func checkRules(t *testing.T, cfg Config, inputs []input) {
	v, next := play(cfg, inputs)
	rule := func(name string, got, want bool) {
		if got != want {
			t.Fatalf("%s: got %t, want %t, in %+v after %+v", name, got, want, v, inputs)
		}
	}
	rounds := slices.DeleteFunc(slices.Clone(inputs), func(in input) bool { return in.matched })
	var last input
	if len(rounds) > 0 {
		last = rounds[len(rounds)-1]
	}
	conflict, strict := last.conflicts.Reason(), !cfg.IgnoreFindings
	lacksName := !cfg.IgnoreMissing && slices.ContainsFunc(rounds, func(in input) bool { return in.unknown }) &&
		!slices.ContainsFunc(rounds, func(in input) bool { return in.complete && !in.unknown })

	rule("decided", v.Decided(), len(inputs) > 0 || !strict)
	rule("refused", v.Writes == Refused, conflict != "" && strict && !cfg.RunIfRefused)
	rule("a refusal has its reason", v.Conflicts.Reason() != "", v.Writes == Refused)
	rule("ready", v.NotReady == "", !strict || len(rounds) > 0 && conflict == "" && !lacksName)
	rule("accepted", v.Accepted, len(rounds) > 0 && v.NotReady == "")
	rule("names the conflict", strings.Contains(v.NotReady, conflict), strict || conflict == "")
	rule("names what is missing", strings.Contains(v.NotReady, "unknown"), strict && lacksName)
	rule("stops", next == Stop, v.Accepted && last.complete && last.recorded)
}

func TestAllShortSequences(t *testing.T) {
	const maxInputs = 3
	for name, cfg := range map[string]Config{"default": {}, "IgnoreFindings": {IgnoreFindings: true}, "IgnoreMissing": {IgnoreMissing: true}, "RunIfRefused": {RunIfRefused: true}} {
		t.Run(name, func(t *testing.T) {
			var extend func([]input)
			extend = func(inputs []input) {
				checkRules(t, cfg, inputs)
				if len(inputs) < maxInputs {
					for _, in := range allInputs() {
						extend(append(inputs, in))
					}
				}
			}
			extend(nil)
		})
	}
}

func TestNamesOfUnavailableShardsStayStored(t *testing.T) {
	c := New(Config{Declares: func(string) bool { return true }})
	c.Listed(map[string]bool{"a": true}, true)
	for _, complete := range []bool{false, true} {
		if stored, _ := c.Listed(nil, complete); stored["a"] == complete {
			t.Errorf("got the names %v after a listing with complete = %t", stored, complete)
		}
	}
}
