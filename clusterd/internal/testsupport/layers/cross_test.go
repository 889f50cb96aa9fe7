package layers

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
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

// TestOtherSystemsTypeCheck checks the module and its tests for Windows and macOS. It works from
// source, which takes seconds where compiling all dependencies for each system takes minutes.
func TestOtherSystemsTypeCheck(t *testing.T) {
	longtest.Only(t)
	for goos, goarch := range map[string]string{"windows": "amd64", "darwin": "arm64"} {
		t.Run(goos, func(t *testing.T) { typeCheck(t, "GOOS="+goos, "GOARCH="+goarch) })
	}
}

var modfile = flag.String("with-modfile", "", "the go.mod `file` of TestOtherVersionsTypeCheck")

// TestOtherVersionsTypeCheck checks the module and its tests with other versions of its dependencies.
func TestOtherVersionsTypeCheck(t *testing.T) {
	if *modfile == "" {
		t.Skip("needs -with-modfile: run .ci/protoactor typecheck")
	}
	typeCheck(t, "GOFLAGS=-mod=mod -modfile="+*modfile)
}

// typeCheck checks the packages that go list finds with env added to its environment.
func typeCheck(t *testing.T, env ...string) {
	cmd := exec.Command("go", "list", "-deps", "-test", "-json=ImportPath,Dir,GoFiles,ImportMap,Standard", Module+"/...")
	cmd.Env, cmd.Stderr = append(os.Environ(), append(env, "CGO_ENABLED=0")...), t.Output()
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
			checked[p.ImportPath] = p.check(t, files)
		}
	}
}

// sourcePackage is a package as go list describes it, and the importer of its dependencies.
type sourcePackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	Standard        bool

	checked map[string]*types.Package
}

func (p sourcePackage) Import(path string) (*types.Package, error) {
	return p.checked[cmp.Or(p.ImportMap[path], path)], nil
}

func (p sourcePackage) check(t *testing.T, files *token.FileSet) *types.Package {
	var parsed []*ast.File
	for _, name := range p.GoFiles {
		f, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, f)
	}
	path, _, _ := strings.Cut(p.ImportPath, " ") // a variant for a test has a suffix
	// With other versions, the dependencies may also be incompatible with each other.
	bodies := within(path, Module) || *modfile != "" && !p.Standard
	cfg := types.Config{Importer: p, IgnoreFuncBodies: !bodies}
	checked, err := cfg.Check(path, files, parsed, nil)
	if err != nil {
		t.Fatal(err)
	}
	return checked
}
