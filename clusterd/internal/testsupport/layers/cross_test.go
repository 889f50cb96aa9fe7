package layers

import (
	"bytes"
	"cmp"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// TestOtherSystemsTypeCheck checks the module and its tests for Windows, macOS and 32-bit Arm. It works
// from source, which takes seconds where compiling all dependencies for each system takes minutes.
func TestOtherSystemsTypeCheck(t *testing.T) {
	longtest.Only(t)
	for goos, goarch := range map[string]string{"windows": "amd64", "darwin": "arm64", "linux": "arm"} {
		t.Run(goos, func(t *testing.T) { typeCheck(t, goos, goarch) })
	}
}

// typeCheck checks the packages that go list finds for a platform.
func typeCheck(t *testing.T, goos, goarch string) {
	cmd := exec.Command("go", "list", "-deps", "-test", "-json=ImportPath,Dir,GoFiles,ImportMap", Module+"/...")
	cmd.Env, cmd.Stderr = append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0"), t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	files, checked := token.NewFileSet(), map[string]*types.Package{"unsafe": types.Unsafe}
	for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); { // dependencies come first
		p := sourcePackage{checked: checked}
		if err := dec.Decode(&p); err != nil {
			t.Fatal(err)
		}
		if checked[p.ImportPath] == nil && !strings.HasSuffix(p.ImportPath, ".test") {
			checked[p.ImportPath] = p.check(t, files, types.SizesFor("gc", goarch))
		}
	}
}

// sourcePackage is a package as go list describes it, and the importer of its dependencies.
type sourcePackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string

	checked map[string]*types.Package
}

func (p sourcePackage) Import(path string) (*types.Package, error) {
	return p.checked[cmp.Or(p.ImportMap[path], path)], nil
}

func (p sourcePackage) check(t *testing.T, files *token.FileSet, sizes types.Sizes) *types.Package {
	var parsed []*ast.File
	for _, name := range p.GoFiles {
		f, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, f)
	}
	path, _, _ := strings.Cut(p.ImportPath, " ") // a variant for a test has a suffix
	cfg := types.Config{Importer: p, IgnoreFuncBodies: !within(path, Module), Sizes: sizes}
	checked, err := cfg.Check(path, files, parsed, nil)
	if err != nil {
		t.Fatal(err)
	}
	return checked
}
