package manual

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemCommandsHaveTheirFlags builds each program that a page runs, and holds
// that its own help has every flag that the page gives it.
func TestSystemCommandsHaveTheirFlags(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	command := regexp.MustCompile(`^go run (\./\S+)(.*)$`)
	built, helps := map[string]string{}, map[string]string{}
	all := pages(t)
	for _, page := range []string{"clusterd/internal/membership/sim/README.md", "examples/bench/kvbench/README.md", "examples/bench/measure/README.md"} {
		all = append(all, filepath.Join(root, page)) // these have the commands of the benchmarks
	}
	for _, page := range all {
		for _, b := range blocks(t, page) {
			dir := "" // where the block goes
			for line := range strings.Lines(b.text) {
				line, _, _ = strings.Cut(strings.TrimSpace(line), " #")
				if to, ok := strings.CutPrefix(line, "cd "); ok {
					dir = to
				}
				m := command.FindStringSubmatch(line)
				if b.lang != "sh" || m == nil {
					continue
				}
				program := filepath.Join(dir, m[1])
				if built[program] == "" {
					built[program] = proctest.Build(t, program)
				}
				words := strings.Fields(m[2])
				call := []string{built[program]}
				if len(words) > 0 && !strings.HasPrefix(words[0], "-") {
					call = append(call, words[0]) // a command of the program
				}
				key := strings.Join(call, " ")
				if helps[key] == "" {
					out, _ := exec.Command(call[0], append(call[1:], "-h")...).CombinedOutput() // some end with 2
					helps[key] = string(out)
				}
				for _, w := range words {
					if name, _, _ := strings.Cut(w, "="); strings.HasPrefix(w, "-") && !strings.Contains(helps[key], "\n  "+name) {
						t.Errorf("%v: %q: there is no flag %s", b, line, name)
					}
				}
			}
		}
	}
	if len(built) < 4 {
		t.Errorf("the pages run %d programs: has their form changed?", len(built))
	}
}
