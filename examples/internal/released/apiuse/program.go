package main

import (
	"bytes"
	"cmp"
	"fmt"
	"go/constant"
	"go/format"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// program is a set of checks. Each is a self-contained statement, so one that several releases share
// appears once.
type program struct {
	checks map[check]bool
	names  map[string]string // of the imports, by path
}

type check struct {
	subject
	statement string
}

// subject is an exported name of a package.
type subject struct {
	name       string // such as "lib.Box[T]"
	typeParams string // such as "[T any]"
}

func newProgram() *program { return &program{checks: map[check]bool{}, names: map[string]string{}} }

// add adds the checks for the public packages of one release.
func (p *program) add(public ...*types.Package) {
	for _, pkg := range public {
		p.importName(pkg) // before a dependency can take the name
	}
	for _, pkg := range public {
		for _, name := range pkg.Scope().Names() {
			if o := pkg.Scope().Lookup(name); o.Exported() {
				p.addObject(o)
			}
		}
	}
}

// source returns a file with one function for each list of type parameters. The functions never run.
func (p *program) source(packageName string) ([]byte, error) {
	functions := map[string][]string{}
	for _, c := range slices.SortedFunc(maps.Keys(p.checks), func(a, b check) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.statement, b.statement))
	}) {
		functions[c.typeParams] = append(functions[c.typeParams], c.statement)
	}
	var imports, body bytes.Buffer
	for _, typeParams := range slices.Sorted(maps.Keys(functions)) {
		fmt.Fprintf(&body, "\nfunc _%s() {\n%s\n}\n", typeParams, strings.Join(functions[typeParams], "\n"))
	}
	for _, path := range slices.Sorted(maps.Keys(p.names)) {
		if regexp.MustCompile(`\b` + p.names[path] + `\.`).Match(body.Bytes()) {
			fmt.Fprintf(&imports, "%s %q\n", p.names[path], path)
		}
	}
	return format.Source(fmt.Appendf(nil, `// Code generated from the exported names of all releases by examples/internal/released/record. DO NOT EDIT.

//lint:file-ignore SA1019 programs of a release use names that were deprecated later

package %s

import (
%s)
%s`, packageName, &imports, &body))
}

func (p *program) addObject(o types.Object) {
	s := p.subjectOf(o)
	switch o := o.(type) {
	case *types.Const:
		p.addConstant(s, o)
	case *types.Var:
		p.addValue(s, o.Type(), s.name)
	case *types.Func:
		p.addValue(s, funcType(o), s.name)
	case *types.TypeName:
		if i, ok := o.Type().Underlying().(*types.Interface); ok {
			p.addInterface(s, i)
		} else {
			p.addType(s, o.Type())
		}
	}
}

func (p *program) subjectOf(o types.Object) subject {
	name := p.importName(o.Pkg()) + "." + o.Name()
	var params *types.TypeParamList
	switch o.(type) {
	case *types.Func, *types.TypeName:
		params = o.Type().(interface{ TypeParams() *types.TypeParamList }).TypeParams()
	}
	if params.Len() == 0 {
		return subject{name: name}
	}
	var used, declared []string
	for param := range params.TypeParams() {
		used = append(used, param.Obj().Name())
		declared = append(declared, param.Obj().Name()+" "+p.text(param.Constraint()))
	}
	return subject{name + "[" + strings.Join(used, ", ") + "]", "[" + strings.Join(declared, ", ") + "]"}
}

func (p *program) addConstant(s subject, o *types.Const) {
	if b, ok := o.Type().(*types.Basic); ok && b.Info()&types.IsUntyped != 0 {
		p.addf(s, "const _ = %s", s.name)
	} else {
		p.addValue(s, o.Type(), s.name)
	}
	if o.Val().Kind() == constant.String {
		p.addf(s, `_ = %s + ""`, s.name)
	}
}

// addInterface checks that an interface keeps its methods. If programs can implement it, it must not
// gain any either.
func (p *program) addInterface(s subject, i *types.Interface) {
	if !i.IsMethodSet() {
		p.addConstraint(s, i)
		return
	}
	p.addf(s, "var _ *%s", s.name)
	var methods []string
	for m := range i.Methods() {
		if !m.Exported() {
			continue
		}
		p.addValue(s, funcType(m), fmt.Sprintf("(*new(%s)).%s", s.name, m.Name()))
		if signature, ok := strings.CutPrefix(p.text(funcType(m)), "func"); ok {
			methods = append(methods, m.Name()+signature)
		}
	}
	if len(methods) == i.NumMethods() {
		p.addf(s, "var _ %s = *new(interface{ %s })", s.name, strings.Join(methods, "; "))
	}
}

// addConstraint checks that a constraint still admits all its types.
func (p *program) addConstraint(s subject, i *types.Interface) {
	p.addf(s, "{ type generic[_ %s] struct{}; type _[Admitted %s] generic[Admitted] }", s.name, p.text(i))
}

// noLongerComparable are the types that only release 0c22e17 could compare. The next release gave them
// fields that cannot be compared.
var noLongerComparable = []string{"boltstore.Store", "discovery.Config", "engine.Standing", "seedjoin.Stand", "seedjoin.Standing"}

func (p *program) addType(s subject, t types.Type) {
	if fields, ok := t.Underlying().(*types.Struct); ok {
		p.addFields(s, fields)
	} else if underlying := p.text(t.Underlying()); underlying != "" {
		p.addf(s, "_ = %s((%s)(*new(%[1]s)))", s.name, underlying)
	} else {
		p.addf(s, "var _ *%s", s.name)
	}
	if types.Comparable(t) && !slices.Contains(noLongerComparable, s.name) {
		p.addf(s, "var _ map[%s]bool", s.name)
	}
	for m := range types.NewMethodSet(t).Methods() { // these must keep their value receivers
		if m.Obj().Exported() {
			p.addf(s, "_ = %s.%s", s.name, m.Obj().Name())
		}
	}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if f := m.Obj().(*types.Func); f.Exported() {
			p.addValue(s, funcType(f), fmt.Sprintf("new(%s).%s", s.name, f.Name()))
		}
	}
}

// addFields checks that each field can be read, and set in a literal, which a promoted field cannot.
func (p *program) addFields(s subject, fields *types.Struct) {
	p.addf(s, "_ = %s{}", s.name)
	for f := range fields.Fields() {
		if f.Exported() {
			p.addValue(s, f.Type(), fmt.Sprintf("%s{%s: new(%[1]s).%[2]s}.%[2]s", s.name, f.Name()))
		}
	}
}

// addValue checks that an expression has a type, or only that it compiles if programs cannot name the type.
func (p *program) addValue(s subject, t types.Type, expression string) {
	if text := p.text(t); text != "" {
		p.addf(s, "var _ %s = %s", text, expression)
	} else {
		p.addf(s, "_ = %s", expression)
	}
}

func (p *program) addf(s subject, statement string, args ...any) {
	p.checks[check{s, fmt.Sprintf(statement, args...)}] = true
}

var unexported = regexp.MustCompile(`\w\.[a-z_]`)

// text returns how a type is written in another module, or "" if it cannot be.
func (p *program) text(t types.Type) string {
	hidden := false
	text := types.TypeString(t, func(pkg *types.Package) string {
		if private.MatchString(pkg.Path()) {
			hidden = true
			return ""
		}
		return p.importName(pkg)
	})
	if hidden || unexported.MatchString(text) {
		return ""
	}
	return text
}

// importName returns the name of a package, with a number if an earlier package has the same name.
func (p *program) importName(pkg *types.Package) string {
	if p.names[pkg.Path()] == "" {
		name, taken := pkg.Name(), slices.Collect(maps.Values(p.names))
		for n := 2; slices.Contains(taken, name); n++ {
			name = fmt.Sprint(pkg.Name(), n)
		}
		p.names[pkg.Path()] = name
	}
	return p.names[pkg.Path()]
}

// funcType returns the type of a function or method value, without the names of its parameters, which
// may differ between releases.
func funcType(f *types.Func) *types.Signature {
	s := f.Signature()
	return types.NewSignatureType(nil, nil, nil, unnamed(s.Params()), unnamed(s.Results()), s.Variadic())
}

func unnamed(params *types.Tuple) *types.Tuple {
	var list []*types.Var
	for v := range params.Variables() {
		list = append(list, types.NewParam(v.Pos(), v.Pkg(), "", v.Type()))
	}
	return types.NewTuple(list...)
}
