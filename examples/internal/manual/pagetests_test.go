package manual

import (
	"encoding/json"
	"go/parser"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemPageTests runs the tests that pages show, each with all that its page
// declares.
func TestSystemPageTests(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	c, ran := newChecker(t), 0
	for _, page := range pages(t) {
		text := ""
		for _, b := range blocks(t, page) {
			if b.lang == "go" && b.from == "" && !strings.HasPrefix(b.text, "package ") && declares(b.text) {
				text += b.text
			}
		}
		if !strings.Contains(text, "\nfunc Test") {
			continue
		}
		ran++
		t.Run(pageName(page), func(t *testing.T) {
			file, err := parser.ParseFile(c.fset, page, "package p\n"+text, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			goWithFile(t, "page_test.go", c.imports(file)+text, "test", "-vet=off", "-count=1")
		})
	}
	if ran == 0 {
		t.Error("no page shows a test: has their form changed?")
	}
}

// goWithFile runs the go command on a file that is not in the tree, as if it were in examples/internal,
// where it can import exampleMessages.
func goWithFile(t *testing.T, name, source string, args ...string) {
	t.Helper()
	dir := t.TempDir()
	file, overlay := filepath.Join(dir, "page.go"), filepath.Join(dir, "overlay.json")
	place, err := filepath.Abs(filepath.Join(root, "examples", "internal", name))
	if err != nil {
		t.Fatal(err)
	}
	replace, err := json.Marshal(map[string]map[string]string{"Replace": {place: file}})
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string]string{file: source, overlay: string(replace)} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command("go", append(args, "-overlay="+overlay, "./examples/internal")...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
