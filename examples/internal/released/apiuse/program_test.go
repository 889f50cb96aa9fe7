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
	lib, err := check("example.com/lib", library, nil)
	if err != nil {
		t.Fatal(err)
	}
	src, err := program([]*types.Package{lib}, "abc123")
	if err != nil {
		t.Fatal(err)
	}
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
		{"a missing error", "var ErrGone error", "", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			later, err := check("example.com/lib", strings.Replace(library, c.old, c.new, 1), nil)
			if err != nil && c.compiles {
				t.Fatal(err)
			}
			if _, err := check("program", string(src), later); (err == nil) != c.compiles {
				t.Errorf("got %v, want it to compile: %t", err, c.compiles)
			}
		})
	}
}

// check type-checks a package that may import one other.
func check(path, src string, other *types.Package) (*types.Package, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, path+".go", src, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	cfg := types.Config{Importer: only{other}}
	return cfg.Check(path, fset, []*ast.File{file}, nil)
}

type only struct{ p *types.Package }

func (o only) Import(string) (*types.Package, error) { return o.p, nil }
