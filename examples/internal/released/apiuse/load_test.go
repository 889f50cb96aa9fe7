package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

// private matches the paths of packages that programs outside the module do not import.
var private = regexp.MustCompile(`(^|/)(internal|examples|cmd|testdata|vendor)(/|$)`)

// load returns the public packages of the module in dir. It type-checks only declarations, which is much
// faster than compiling each release and its dependencies.
func load(dir string) ([]*types.Package, error) {
	all, err := list(dir)
	if err != nil {
		return nil, err
	}
	var public []*types.Package
	fset, loaded := token.NewFileSet(), map[string]*types.Package{"unsafe": types.Unsafe}
	for _, p := range all {
		if p.Name == "main" || p.ImportPath == "unsafe" {
			continue
		}
		checked, err := p.typeCheck(fset, loaded)
		if err != nil {
			return nil, err
		}
		loaded[p.ImportPath] = checked
		if !p.DepOnly && !private.MatchString(p.ImportPath) {
			public = append(public, checked)
		}
	}
	return public, nil
}

// listed is a package in the output of go list.
type listed struct {
	ImportPath, Name, Dir string
	GoFiles               []string
	ImportMap             map[string]string // the actual paths of vendored imports
	DepOnly               bool              // it belongs to another module
}

// list returns the packages of a module, each after its dependencies.
func list(dir string) ([]listed, error) {
	cmd := exec.Command("go", "list", "-deps", "-json=ImportPath,Name,Dir,GoFiles,ImportMap,DepOnly", "./...")
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	text, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var all []listed
	for dec := json.NewDecoder(bytes.NewReader(text)); dec.More(); {
		var p listed
		if err := dec.Decode(&p); err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

func (p listed) typeCheck(fset *token.FileSet, loaded map[string]*types.Package) (*types.Package, error) {
	var files []*ast.File
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(fset, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	cfg := types.Config{IgnoreFuncBodies: true, Importer: importer(func(path string) *types.Package {
		return loaded[cmp.Or(p.ImportMap[path], path)]
	})}
	return cfg.Check(p.ImportPath, fset, files, nil)
}

// importer finds packages that are already loaded.
type importer func(path string) *types.Package

func (find importer) Import(path string) (*types.Package, error) { return find(path), nil }
