package released

import (
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const pandoctl = "clusterd/pandoctl"

// commands are the programs and subcommands whose flags are recorded.
var commands = []string{
	pandoctl, "clusterd/sim/cmd/pandosim", "clusterd/sim/cmd/pandosim gossiptable", "clusterd/sim/cmd/pandosim simday",
	"examples/chat", "examples/chat join", "examples/chat node", "examples/cluster",
	"examples/cql", "examples/cql node", "examples/durablechat",
	"examples/kv", "examples/kv backup", "examples/kv node", "examples/kv restore", "examples/bench/kvbench",
	"examples/bench/measure ask", "examples/bench/measure daemons", "examples/bench/measure failover",
	"examples/bench/measure handover", "examples/bench/measure heartbeats", "examples/bench/measure idle", "examples/bench/measure join",
	"examples/bench/measure shards", "examples/bench/measure singleton", "examples/bench/measure spread",
	"examples/orders", "examples/bench/traps",
}

// machineDefaults are the flags whose defaults depend on the machine, and so are not recorded.
var machineDefaults = []string{"examples/chat join -user", "clusterd/pandoctl -admin"}

// TestSystemFlags checks that each program still has its released commands, flags and defaults.
// Each line of the file has a command, a flag, and its default as the help prints it.
func TestSystemFlags(t *testing.T) {
	longOnly(t)
	forEachRelease(t, "flags.txt", recordFlags, checkFlags)
}

func recordFlags(t *testing.T) (text []byte) {
	for _, command := range append(pandoctlCommands(t), commands...) {
		flags := flagsOf(t, command)
		if len(flags) == 0 {
			t.Fatalf("%s has no flags", command)
		}
		for _, name := range slices.Sorted(maps.Keys(flags)) {
			if slices.Contains(machineDefaults, command+" "+name) || strings.HasPrefix(command, pandoctl+" ") {
				flags[name] = ""
			}
			text = fmt.Appendf(text, "%s|%s|%s\n", command, name, flags[name])
		}
	}
	return text
}

// pandoctlCommands returns the subcommands of pandoctl that have flags. Their defaults are recorded
// only once, for pandoctl itself.
func pandoctlCommands(t *testing.T) (all []string) {
	for _, name := range slices.Sorted(maps.Keys(flagsOf(t, pandoctl))) {
		if !strings.HasPrefix(name, "-") && name != "completion" {
			all = append(all, pandoctl+" "+name)
		}
	}
	return all
}

func checkFlags(t *testing.T, recorded []byte) {
	flags := map[string]map[string]string{}
	for line := range strings.Lines(string(recorded)) {
		part := strings.Split(strings.TrimSpace(line), "|")
		if len(part) != 3 {
			t.Fatalf("%q: want three parts", line)
		}
		command, name, want := part[0], part[1], part[2]
		if isRemoved(line) {
			continue
		}
		if *recording == "" {
			command = moved.Replace(command)
		}
		if flags[command] == nil {
			flags[command] = flagsOf(t, command)
		}
		if got, ok := flags[command][name]; !ok {
			t.Errorf("%s no longer has %s", command, name)
		} else if want != "" && got != want {
			t.Errorf("%s %s: got %q, want %q", command, name, got, want)
		}
	}
}

var (
	flagLine    = regexp.MustCompile(`(?m)^  (-\S+)`)
	commandLine = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) `)
	defaultText = regexp.MustCompile(`\(default .*\)$`)
)

// flagsOf returns the flags that a command's help lists, with their defaults. The subcommands of
// pandoctl are returned like flags without a default.
func flagsOf(t *testing.T, command string) map[string]string {
	words := strings.Fields(command)
	help, _ := exec.Command(build(t, words[0]), append(words[1:], "-h")...).CombinedOutput() // some exit with 2
	flags := map[string]string{}
	at := flagLine.FindAllSubmatchIndex(help, -1)
	for i, m := range at {
		end := len(help)
		if i+1 < len(at) {
			end = at[i+1][0]
		}
		unwrapped := strings.Join(strings.Fields(string(help[m[0]:end])), " ")
		flags[string(help[m[2]:m[3]])] = defaultText.FindString(unwrapped)
	}
	if command == pandoctl {
		for _, m := range commandLine.FindAllSubmatch(help, -1) {
			flags[string(m[1])] = ""
		}
	}
	return flags
}
