package manual

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestErrorsNamesEveryError holds docs/reference/errors.md to the packages that programs use:
// it has each of their exported error values, and no other.
func TestErrorsNamesEveryError(t *testing.T) {
	exists := map[string]bool{}
	for _, dir := range []string{
		"actor", "clusterd", "clusterd/entity", "clusterd/sharding", "clusterd/sharding/durable", "clusterd/store", "clusterd/replicated", "clusterd/pubsub", "clusterd/client", "clusterd/ring", "remote/reliable",
	} {
		for _, name := range errorValues(t, dir) {
			exists[filepath.Base(dir)+"."+name] = true
		}
	}
	text, err := os.ReadFile(filepath.Join(root, "docs", "reference", "errors.md"))
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]bool{}
	for _, m := range regexp.MustCompile("`(\\w+\\.Err\\w+)`").FindAllStringSubmatch(string(text), -1) {
		named[m[1]] = true
		if !exists[m[1]] {
			t.Errorf("the page names %s, which does not exist", m[1])
		}
	}
	for name := range exists {
		if !named[name] {
			t.Errorf("the page does not have %s", name)
		}
	}
}

// errorValues returns the exported variables of a package whose names begin with Err.
func errorValues(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, dir, "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no files in %s: %v", dir, err)
	}
	var names []string
	for _, path := range files {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			g, ok := d.(*ast.GenDecl)
			if !ok || g.Tok != token.VAR {
				continue
			}
			for _, spec := range g.Specs {
				for _, name := range spec.(*ast.ValueSpec).Names {
					if strings.HasPrefix(name.Name, "Err") {
						names = append(names, name.Name)
					}
				}
			}
		}
	}
	return names
}
