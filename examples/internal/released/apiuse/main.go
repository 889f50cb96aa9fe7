// Command apiuse writes the program of package released for a commit: it uses every
// exported name of the public packages, functions by their signature, types by their
// fields and methods, interfaces by an implementation too. It compiles against a later
// version if programs written against that commit do, also where a type has moved
// behind an alias.
//
// The script record runs it on a checkout of the commit:
//
//	go run ./apiuse COMMIT CHECKOUT
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
)

func main() {
	out := flag.String("o", "", "write the program into this file (default api_COMMIT_test.go)")
	flag.Parse()
	if flag.NArg() != 2 {
		fmt.Fprintln(os.Stderr, "usage: apiuse [-o FILE] COMMIT CHECKOUT")
		os.Exit(2)
	}
	if err := run(flag.Arg(0), flag.Arg(1), cmp.Or(*out, "api_"+flag.Arg(0)+"_test.go")); err != nil {
		fmt.Fprintln(os.Stderr, "apiuse:", err)
		os.Exit(1)
	}
}

func run(commit, dir, out string) error {
	public, err := load(dir)
	if err != nil {
		return err
	}
	src, err := program(public, commit)
	if err != nil {
		return err
	}
	return os.WriteFile(out, src, 0o644)
}

func output(dir, name string, args ...string) ([]byte, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return nil, fmt.Errorf("%s: %w\n%s", cmd, err, exit.Stderr)
	}
	return out, err
}

// load builds the public packages of the module in dir and returns their types.
func load(dir string) ([]*types.Package, error) {
	all, err := list(dir, "./...")
	if err != nil {
		return nil, err
	}
	args := []string{"-deps", "-export"}
	for _, p := range all {
		if p.Name != "main" && !private.MatchString(p.ImportPath) {
			args = append(args, p.ImportPath)
		}
	}
	built, err := list(dir, args...)
	if err != nil {
		return nil, err
	}
	exports := map[string]string{}
	for _, p := range built {
		exports[p.ImportPath] = p.Export
	}
	imports := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})
	var public []*types.Package
	for _, p := range built {
		if p.DepOnly {
			continue
		}
		t, err := imports.Import(p.ImportPath)
		if err != nil {
			return nil, err
		}
		public = append(public, t)
	}
	return public, nil
}

// listed is what go list tells of a package.
type listed struct {
	ImportPath, Name string
	Export           string // the file with its types
	DepOnly          bool   // it was not asked for
}

func list(dir string, args ...string) ([]listed, error) {
	text, err := output(dir, "go", append([]string{"list", "-json=ImportPath,Name,Export,DepOnly"}, args...)...)
	if err != nil {
		return nil, err
	}
	var all []listed
	for dec := json.NewDecoder(bytes.NewReader(text)); ; {
		var p listed
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
}
