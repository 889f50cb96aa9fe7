package main

import (
	"bytes"
	"fmt"
	"go/constant"
	"go/format"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// private matches the paths of packages that programs outside the module do not import.
var private = regexp.MustCompile(`(^|/)(internal|examples|cmd|testdata|vendor)(/|$)`)

// writer writes the functions of the program.
type writer struct {
	bytes.Buffer
	commit  string            // makes type names unique among the programs of several releases
	names   map[string]string // by import path
	objects int
	hidden  bool // the last type written cannot be named from outside
}

// program returns a program that uses all exported names of the packages.
func program(list []*types.Package, commit string) ([]byte, error) {
	w := &writer{commit: commit, names: map[string]string{}}
	for _, p := range list {
		name := w.qualify(p)
		for _, n := range p.Scope().Names() {
			if o := p.Scope().Lookup(n); o.Exported() {
				w.object(o, name+"."+n)
			}
		}
	}
	var imports []string
	for path, name := range w.names {
		if bytes.Contains(w.Bytes(), []byte(name+".")) {
			imports = append(imports, fmt.Sprintf("%s %q\n", name, path))
		}
	}
	slices.SortFunc(imports, func(a, b string) int { return strings.Compare(a[strings.Index(a, " "):], b[strings.Index(b, " "):]) })
	return format.Source(fmt.Appendf(nil, `// Code generated from the exported names of release %s by apiuse. DO NOT EDIT.

//lint:file-ignore SA1019 programs of the release use what is deprecated since

package released

import (
%s)

%s`, commit, strings.Join(imports, ""), w.Bytes()))
}

func (w *writer) printf(text string, args ...any) { fmt.Fprintf(w, text, args...) }

func (w *writer) qualify(p *types.Package) string {
	if private.MatchString(p.Path()) {
		w.hidden = true
	}
	if w.names[p.Path()] == "" {
		w.names[p.Path()] = fmt.Sprintf("p%d", len(w.names))
	}
	return w.names[p.Path()]
}

var unexported = regexp.MustCompile(`\bp\d+\.[a-z_]`)

// text returns how a type is written in another package, "" if it cannot be.
func (w *writer) text(t types.Type) string {
	w.hidden = false
	if s := types.TypeString(t, w.qualify); !w.hidden && !unexported.MatchString(s) {
		return s
	}
	return ""
}

// object writes a use of a package's name.
func (w *writer) object(o types.Object, name string) {
	w.objects++
	switch o := o.(type) {
	case *types.Const:
		w.constant(o, name)
	case *types.Var:
		w.printf("func _() {\n")
		w.assign(o.Type(), name)
		w.printf("}\n")
	case *types.Func:
		s := o.Signature()
		declared, used := w.params(s.TypeParams())
		w.printf("func _%s() {\n", declared)
		w.assign(plain(s), name+used)
		w.printf("}\n")
	case *types.TypeName:
		w.typeName(o, name)
	}
}

func (w *writer) constant(o *types.Const, name string) {
	w.printf("func _() {\n")
	if b, ok := o.Type().(*types.Basic); ok && b.Info()&types.IsUntyped != 0 {
		w.printf("const _ = %s\n", name)
	} else {
		w.assign(o.Type(), name)
	}
	if o.Val().Kind() == constant.String {
		w.printf("_ = %s + \"\"\n", name)
	}
	w.printf("}\n")
}

// assign writes that a value has a type.
func (w *writer) assign(t types.Type, value string) {
	if s := w.text(t); s != "" {
		w.printf("{ var v %s = %s; _ = v }\n", s, value)
		return
	}
	w.printf("_ = %s\n", value)
}

// params returns type parameters as they are declared and as they are used.
func (w *writer) params(l *types.TypeParamList) (declared, used string) {
	if l.Len() == 0 {
		return "", ""
	}
	var d, u []string
	for p := range l.TypeParams() {
		d = append(d, p.Obj().Name()+" "+w.text(p.Constraint()))
		u = append(u, p.Obj().Name())
	}
	return "[" + strings.Join(d, ", ") + "]", "[" + strings.Join(u, ", ") + "]"
}

// plain is the signature of a function or method as a value.
func plain(s *types.Signature) *types.Signature {
	return types.NewSignatureType(nil, nil, nil, s.Params(), unmarked(s.Results()), s.Variadic())
}

// unmarked takes the names away that the compiler gives to results without one.
func unmarked(results *types.Tuple) *types.Tuple {
	var list []*types.Var
	for v := range results.Variables() {
		if !strings.HasPrefix(v.Name(), "#") {
			return results
		}
		list = append(list, types.NewParam(v.Pos(), v.Pkg(), "", v.Type()))
	}
	return types.NewTuple(list...)
}

func (w *writer) typeName(o *types.TypeName, name string) {
	t := types.Unalias(o.Type())
	var list *types.TypeParamList
	if n, ok := t.(*types.Named); ok && n.Obj() == o {
		list = n.TypeParams()
	}
	declared, used := w.params(list)
	if i, ok := t.Underlying().(*types.Interface); ok {
		w.callee(i, name, declared, used)
		return
	}
	w.printf("func _%s(x *%s%s) {\n_ = x\n", declared, name, used)
	if s, ok := t.Underlying().(*types.Struct); ok {
		w.fields(s, name+used)
	} else if s := w.text(t.Underlying()); s != "" {
		w.printf("{ var v %s = (%s)(*x); _ = %s%s(v) }\n", s, s, name, used)
	}
	if types.Comparable(t) {
		w.printf("var _ map[%s%s]bool\n", name, used)
	}
	for m := range types.NewMethodSet(t).Methods() { // these must keep their value receivers
		if m.Obj().Exported() {
			w.printf("_ = %s%s.%s\n", name, used, m.Obj().Name())
		}
	}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if f := m.Obj().(*types.Func); f.Exported() {
			w.assign(plain(f.Signature()), "x."+f.Name())
		}
	}
	w.printf("}\n")
}

// fields writes that a struct can be read field by field and written as a literal.
func (w *writer) fields(s *types.Struct, name string) {
	var set []string
	for f := range s.Fields() {
		if f.Exported() {
			w.assign(f.Type(), "x."+f.Name())
			set = append(set, f.Name()+": x."+f.Name())
		}
	}
	w.printf("_ = %s{%s}\n", name, strings.Join(set, ", "))
}

// callee writes that an interface has its methods, and that it has no others where a
// program may implement it.
func (w *writer) callee(i *types.Interface, name, declared, used string) {
	w.printf("func _%s(x %s%s) {\n_ = x\n", declared, name, used)
	open := i.IsMethodSet()
	for m := range i.Methods() {
		if m.Exported() {
			w.assign(plain(m.Signature()), "x."+m.Name())
		}
		open = open && m.Exported()
	}
	w.printf("}\n")
	if !open {
		return
	}
	own, methods := fmt.Sprintf("impl%dOf%s", w.objects, w.commit), ""
	for m := range i.Methods() {
		s := w.text(plain(m.Signature()))
		if s == "" {
			return
		}
		methods += fmt.Sprintf("func (%s%s) %s%s { panic(0) }\n", own, used, m.Name(), strings.TrimPrefix(s, "func"))
	}
	w.printf("type %s%s struct{}\n%sfunc _%s() { var _ %s%s = %s%s{} }\n", own, declared, methods, declared, name, used, own, used)
}
