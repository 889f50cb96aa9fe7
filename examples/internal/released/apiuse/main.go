// Command apiuse writes the program of package released for a commit: it uses every
// exported name of the public packages, functions by their signature, types by their
// fields and methods, interfaces by an implementation too. It compiles against a later
// version if programs written against that commit do, also where a type has moved
// behind an alias.
//
//	cd examples/internal/released
//	go run ./apiuse COMMIT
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
	"strings"
)

func main() {
	out := flag.String("o", "", "write the program into this file (default api_COMMIT_test.go)")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: apiuse [-o FILE] COMMIT")
		os.Exit(2)
	}
	if err := run(flag.Arg(0), cmp.Or(*out, "api_"+flag.Arg(0)+"_test.go")); err != nil {
		fmt.Fprintln(os.Stderr, "apiuse:", err)
		os.Exit(1)
	}
}

func run(commit, out string) error {
	dir, err := os.MkdirTemp("", "apiuse")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := checkout(commit, dir); err != nil {
		return err
	}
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

// checkout puts a commit of this repository into an empty folder.
func checkout(commit, dir string) error {
	root, err := output("", "git", "rev-parse", "--show-toplevel")
	if err != nil {
		return err
	}
	if _, err := output("", "git", "clone", "-q", "--shared", "--no-checkout", strings.TrimSpace(string(root)), dir); err != nil {
		return err
	}
	_, err = output(dir, "git", "checkout", "-q", "--detach", commit)
	return err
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
