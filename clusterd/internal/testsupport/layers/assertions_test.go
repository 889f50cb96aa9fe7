package layers

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	quotedName = regexp.MustCompile("`(\\w+)`")
	typeLink   = regexp.MustCompile("\\[`\\w+\\.(\\w+)`\\]\\(([^)]+)\\)") // [`package.Type`](file)
	qualifier  = regexp.MustCompile(`\w+\.`)
)

// TestCopiedInterfacesMatch reads the table of that name in clusterd/architecture.md. The compiler compares
// each implementation with the copy of an interface beside it, and this test compares the copy with
// the interface that is asserted.
func TestCopiedInterfacesMatch(t *testing.T) {
	dir := filepath.Join(root(t), "clusterd")
	doc, err := os.ReadFile(filepath.Join(dir, "architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, table, found := strings.Cut(string(doc), "| Methods | Asserted interface | Copy beside |\n|---|---|---|\n")
	if !found {
		t.Fatal("clusterd/architecture.md has no table of copied interfaces")
	}
	table, _, _ = strings.Cut(table, "\n\n")
	for row := range strings.Lines(table) {
		links := typeLink.FindAllStringSubmatch(row, -1)
		if len(links) < 2 {
			t.Fatalf("want links to an interface and its implementations in %s", row)
		}
		name, file := links[0][1], links[0][2]
		asserted := interfaceMethods(parseFile(t, dir, file), name)
		var listed []string
		for _, m := range quotedName.FindAllStringSubmatch(row, -1) {
			listed = append(listed, m[1])
		}
		if got := slices.Sorted(maps.Keys(asserted)); !slices.Equal(got, slices.Sorted(slices.Values(listed))) {
			t.Errorf("%s: %s has the methods %v, but clusterd/architecture.md lists %v", file, name, got, listed)
		}
		for _, impl := range links[1:] {
			checked := checkedMethods(parseFile(t, dir, impl[2]), impl[1])
			for method, want := range asserted {
				// The compiler would also accept a method of an embedded type, which the implementation overrides.
				if !declaresMethod(t, filepath.Dir(filepath.Join(dir, impl[2])), impl[1], method) {
					t.Errorf("%s: %s does not declare the method %s, which %s asserts", impl[2], impl[1], method, file)
				}
				if checked[method] != want {
					t.Errorf("%s: no check that %s has the method %s%s, which %s asserts", impl[2], impl[1], method, want, file)
				}
			}
		}
	}
}

func parseFile(t *testing.T, dir, name string) *ast.File {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// declaresMethod reports whether a file in dir declares the method for the named type.
func declaresMethod(t *testing.T, dir, name, method string) bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	declaration := regexp.MustCompile(`\nfunc \((\w+ )?\*?` + name + `(\[[^\]]*\])?\) ` + method + `\(`)
	return slices.ContainsFunc(files, func(file string) bool {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return declaration.Match(text)
	})
}

// interfaceMethods returns the signatures of the methods of the named interface.
func interfaceMethods(f *ast.File, name string) map[string]string {
	methods := map[string]string{}
	for n := range ast.Preorder(f) {
		if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.Name == name {
			addMethods(methods, spec.Type)
		}
	}
	return methods
}

// checkedMethods returns the signatures in all declarations "var _ interface{ … } = value" for the named type.
func checkedMethods(f *ast.File, name string) map[string]string {
	methods, ofType := map[string]string{}, regexp.MustCompile(`^(\(\*)?`+name+`\b`)
	for n := range ast.Preorder(f) {
		spec, ok := n.(*ast.ValueSpec)
		if ok && spec.Names[0].Name == "_" && len(spec.Values) == 1 && ofType.MatchString(types.ExprString(spec.Values[0])) {
			addMethods(methods, spec.Type)
		}
	}
	return methods
}

// addMethods adds the methods of an interface literal. It skips embedded interfaces, which both sides
// can import.
func addMethods(methods map[string]string, typ ast.Expr) {
	literal, ok := typ.(*ast.InterfaceType)
	if !ok {
		return
	}
	for _, m := range literal.Methods.List {
		if f, ok := m.Type.(*ast.FuncType); ok {
			methods[m.Names[0].Name] = signature(f)
		}
	}
}

// signature returns the parameters and results of f, without their names and packages.
func signature(f *ast.FuncType) string {
	list := func(fields *ast.FieldList) string {
		if fields == nil {
			return "()"
		}
		var all []string
		for _, field := range fields.List {
			typ := qualifier.ReplaceAllString(types.ExprString(field.Type), "")
			if inner, ok := field.Type.(*ast.FuncType); ok {
				typ = "func" + signature(inner)
			}
			all = append(all, slices.Repeat([]string{typ}, max(1, len(field.Names)))...)
		}
		return "(" + strings.Join(all, ", ") + ")"
	}
	return list(f.Params) + " " + list(f.Results)
}
