package manual

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// source is the syntax of one package, without its tests. The reference is checked against syntax,
// so that it needs no database and covers package main.
type source struct {
	t     *testing.T
	dir   string
	decls []declaration
}

// declaration is a top-level function or value. A method is named Receiver.Method.
type declaration struct {
	name string
	node ast.Node
}

func parseSource(t *testing.T, dir string) source {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(root, dir, "*.go"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no files in %s: %v", dir, err)
	}
	s := source{t: t, dir: dir}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			s.decls = append(s.decls, declarations(decl)...)
		}
	}
	return s
}

func declarations(decl ast.Decl) (all []declaration) {
	if f, ok := decl.(*ast.FuncDecl); ok {
		name := f.Name.Name
		if f.Recv != nil {
			name = types.ExprString(f.Recv.List[0].Type) + "." + name
		}
		return []declaration{{name, f}}
	}
	for _, spec := range decl.(*ast.GenDecl).Specs {
		if spec, ok := spec.(*ast.ValueSpec); ok {
			for i, value := range spec.Values {
				all = append(all, declaration{spec.Names[i].Name, value})
			}
		}
	}
	return all
}

func (s source) lookup(name string) declaration {
	i := slices.IndexFunc(s.decls, func(d declaration) bool { return d.name == name })
	if i < 0 {
		s.t.Fatalf("the reference needs %s, which %s does not declare at the top level", name, s.dir)
	}
	return s.decls[i]
}

// text evaluates a literal, a constant or a concatenation of strings.
func (s source) text(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return text
		}
		return e.Value // a number
	case *ast.Ident:
		return s.text(s.lookup(e.Name).node.(ast.Expr))
	case *ast.BinaryExpr:
		if e.Op == token.ADD {
			return s.text(e.X) + s.text(e.Y)
		}
	}
	s.t.Fatalf("%s: the reference needs a constant instead of %s", s.dir, types.ExprString(e))
	return ""
}

// literals returns the fields of each struct literal that sets key, in node and in the functions
// that node calls without arguments.
func (s source) literals(node ast.Node, key string) (all []map[string]ast.Expr) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if len(n.Args) == 0 {
				all = append(all, s.literals(s.lookup(callee(n)).node, key)...)
			}
		case *ast.CompositeLit:
			if fields := fieldsOf(n); fields[key] != nil {
				all = append(all, fields)
				return false
			}
		}
		return true
	})
	return all
}

func fieldsOf(literal *ast.CompositeLit) map[string]ast.Expr {
	fields := map[string]ast.Expr{}
	for _, element := range literal.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok {
			fields[types.ExprString(field.Key)] = field.Value
		}
	}
	return fields
}

// find returns the nodes of type N in node, in source order.
func find[N ast.Node](node ast.Node) (all []N) {
	for n := range ast.Preorder(node) {
		if n, ok := n.(N); ok {
			all = append(all, n)
		}
	}
	return all
}

func callee(call *ast.CallExpr) string { return types.ExprString(call.Fun) }
