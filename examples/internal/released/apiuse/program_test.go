package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

const library = `package lib

type Config struct {
	Size int
	deep bool
}

func (c *Config) Check() error { return nil }

type Store interface{ Put(key string) error }

type Box[T any] struct{ Value T }

type Key interface{ ~string | ~int64 }

type Level uint8

func (l Level) String() string { return "" }

const Strict Level = 1

const Name = "lib"

var ErrGone error

func New(c Config, more ...string) (*Box[int], error) { return nil, nil }

func Map[T, U any](b Box[T], f func(T) U) Box[U] { return Box[U]{} }
`

// TestProgram: the program compiles against the package that it was made from, also when
// that has grown or a type stands behind an alias, and not when something is missing.
func TestProgram(t *testing.T) {
	src := generate(t, library)
	for _, c := range []struct {
		name, old, new string
		compiles       bool
	}{
		{"the same", "", "", true},
		{"a field more", "	Size int\n", "	Size int\n	More int\n", true},
		{"an alias", "type Config struct", "type Config = Settings\n\ntype Settings struct", true},
		{"a renamed method", "Check()", "Validate()", false},
		{"a field of another type", "Size int", "Size int64", false},
		{"a method more to implement", "Put(key string) error", "Put(key string) error; Get(string)", false},
		{"a parameter more", "New(c Config,", "New(c Config, n int,", false},
		{"a constant without its type", "Strict Level = 1", "Strict = \"1\"", false},
		{"a constant that is a variable", "const Name", "var Name", false},
		{"a stricter type parameter", "Box[T any] struct{ Value T }", "Box[T comparable] struct{ Value T }", false},
		{"a struct that is no longer comparable", "deep bool", "deep []bool", false},
		{"a pointer receiver", "(l Level)", "(l *Level)", false},
		{"a wider constraint", "~string | ~int64", "~string | ~int64 | ~int", true},
		{"a narrower constraint", "~string | ~int64", "string | ~int64", false},
		{"a promoted field", "type Config struct {\n	Size int", "type inner struct{ Size int }\n\ntype Config struct {\n	inner", false},
		{"a missing method of an interface", "Put(key string) error", "", false},
		{"a missing error", "var ErrGone error", "", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			later, err := typeCheck("example.com/lib", strings.Replace(library, c.old, c.new, 1), nil)
			if err != nil && c.compiles {
				t.Fatal(err)
			}
			if _, err := typeCheck("program", src, later); (err == nil) != c.compiles {
				t.Errorf("got %v, want it to compile: %t", err, c.compiles)
			}
		})
	}
}

func TestProgramHasEachCheckOfAllReleasesOnce(t *testing.T) {
	const older, newer = "var Older int\n", "var Newer int\n"
	got := generate(t, library+older, strings.Replace(library, "key string", "name string", 1)+newer)
	if want := generate(t, library+older+newer); got != want || !strings.Contains(got, "lib.Older") {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// generate returns the program for the releases of one package.
func generate(t *testing.T, releases ...string) string {
	t.Helper()
	p := newProgram()
	for _, release := range releases {
		lib, err := typeCheck("example.com/lib", release, nil)
		if err != nil {
			t.Fatal(err)
		}
		p.add(lib)
	}
	src, err := p.source("program")
	if err != nil {
		t.Fatal(err)
	}
	return string(src)
}

// typeCheck type-checks a package that may import one other.
func typeCheck(path, src string, other *types.Package) (*types.Package, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, path+".go", src, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	// The version is that of go.mod. Go 1.27 also accepts promoted fields in literals.
	cfg := types.Config{GoVersion: "go1.26", Importer: importer(func(string) *types.Package { return other })}
	return cfg.Check(path, fset, []*ast.File{file}, nil)
}
