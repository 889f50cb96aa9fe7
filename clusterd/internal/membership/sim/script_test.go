package sim

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

var update = flag.Bool("update", false, "rewrite the golden output in testdata")

// TestScripts plays every scenario in testdata and compares what it prints.
func TestScripts(t *testing.T) {
	race.SkipPure(t)
	for _, dir := range []string{"testdata", "testdata/akka", "testdata/names"} {
		files, err := filepath.Glob(dir + "/*.txt")
		if err != nil || len(files) == 0 {
			t.Fatalf("no scripts in %s: %v", dir, err)
		}
		for _, file := range files {
			t.Run(filepath.Base(file), func(t *testing.T) { playFile(t, file) })
		}
	}
}

func playFile(t *testing.T, file string) {
	t.Helper()
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	got, err := ParseScript(string(want)).Run(Config{})
	if err != nil {
		t.Fatal(err)
	}
	compareScenario(t, file, got.Text, string(want))
}

// compareScenario compares a scenario with its golden output, or rewrites that.
func compareScenario(t *testing.T, file, got, want string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestCommandsThatMakeNoSense(t *testing.T) {
	for _, text := range []string{
		"frobnicate", "start 1", "start n0", "start n99999999", "cut n1", "cut | n1", "run", "run soon", "seed", "seed x",
		"start n1\ntiming fast", "timing slow", "links 1ms 2ms", "links 1ms to 2ms loss", "links 1ms to 2ms rain 1",
		"links 1ms to 2ms loss much", "links 1ms to 2ms loss much reorder 0.1", "links 1ms to 2ms loss 5", "links 1ms or 2ms",
		"links 2ms to 1ms", "run -1s", "down n1", "down n1 at", "name n1", "seeds bert", "settle", "heal n1",
		"dns down n1", "start n1\nnames", "names on", "names\ndns", "names\ndns down", "names\ndns rain n1", "names\ndns slow n1",
		"names\ndns slow 1s", "names\ndns wrong n1 | n2", "names\ndns wrong n1 | n2 x", "names\nswap", "names\nnat x",
		"names\nstart n1\nmove n1", "names\nstart n1\nswap n2 n1",
		"drift NaN", "links 1ms to 30000h duplicate 1",
		"lose", "lose n1 > n2", "lose ack n1 | n2", "lose ack n1 >", "lose rain n1 > n2", "delay ack n1 > n2", "delay ack n1 > n2 -1s",
	} {
		_, err := ParseScript(text).Run(Config{New: newFake})
		if err == nil {
			t.Errorf("%q was played", text)
		}
	}
}

func TestSlowForEver(t *testing.T) {
	if _, err := ParseScript("seeds n1\nstart n1 n2\nrun 2s\nslow n2 " + never.String() + "\nrun 10s").Run(Config{}); err != nil {
		t.Error(err)
	}
}

// TestScriptsAsEditorsSaveThem: what does not show on the screen does not matter.
func TestScriptsAsEditorsSaveThem(t *testing.T) {
	const plain = "# One node.\nseeds n1\n\nstart n1\nrun 2s\nstate\n"
	want, err := ParseScript(plain).Run(Config{})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"CRLF":             strings.ReplaceAll(plain, "\n", "\r\n"),
		"byte-order mark":  "\ufeff" + plain,
		"tabs":             strings.ReplaceAll(plain, " ", "\t"),
		"a blank in front": " " + strings.ReplaceAll(plain, "\n", "\n "),
	} {
		if got, err := ParseScript(text).Run(Config{}); err != nil || got.Hash != want.Hash {
			t.Errorf("%s: got hash %x, %v, want %x", name, got.Hash, err, want.Hash)
		}
	}
}

// TestRulesThatAreTakenOutAddUp: a line takes one rule, so two need two lines.
func TestRulesThatAreTakenOutAddUp(t *testing.T) {
	p := interpreter{}
	for _, text := range []string{"without S1-silence", "without V2-read"} {
		if _, err := p.exec(text); err != nil {
			t.Fatal(err)
		}
	}
	if want, _ := rules.Parse("S1-silence V2-read"); p.cfg.Without != want {
		t.Errorf("without %v, want %v", p.cfg.Without, want)
	}
}
