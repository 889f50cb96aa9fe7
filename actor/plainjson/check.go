package plainjson

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode"

	"google.golang.org/protobuf/proto"
)

// CheckType returns an error that names the offending field if encoding/json would silently truncate or alter
// values of t. A type with its own marshaler is responsible for its own contents. addressable says that the
// encoder gets a pointer to the value. Each type is checked only once.
func CheckType(t reflect.Type, addressable bool) error {
	return query{usage{t, addressable}, false}.run()
}

// CheckState is CheckType for the addressable state of an in-memory entity. Only that may hold an actor.Timer,
// which has no meaning outside its entity.
func CheckState(t reflect.Type) error { return query{usage{t, true}, true}.run() }

// query is a call of CheckType or CheckState.
type query struct {
	root         usage
	allowsTimers bool
}

// results caches the errors of queries.
var results sync.Map

func (q query) run() error {
	result, ok := results.Load(q)
	if !ok {
		result, _ = results.LoadOrStore(q, checker{q, map[usage]bool{}}.check(q.root, q.root.typ.String()))
	}
	err, _ := result.(error)
	return err
}

// usage is a type in a particular position. The position matters because
// encoding/json skips pointer methods of unaddressable values, as in maps.
type usage struct {
	typ         reflect.Type
	addressable bool
}

// checker is one run of a query.
type checker struct {
	query
	visited map[usage]bool
}

func (c checker) check(u usage, path string) error {
	if c.visited[u] {
		return nil
	}
	c.visited[u] = true
	t := u.typ
	if !c.allowsTimers && isActorType(t, "Timer") {
		return refuse(path, "an actor.Timer can only be part of the State of a Movable")
	}
	if err := checkMarshalers(u, path); err != nil || Calls(t, jsonMarshaler) || has(t, textMarshaler) {
		return err
	}
	switch t.Kind() {
	case reflect.Struct:
		return c.checkFields(u, path, map[string]string{}, nil)
	case reflect.Pointer:
		if t.Elem().Kind() == reflect.Pointer {
			return refuse(path, "JSON cannot represent a pointer to a pointer")
		}
		err := c.check(usage{t.Elem(), true}, path)
		if err == nil && t.Name() != "" && (Calls(t.Elem(), jsonUnmarshaler) || has(t.Elem(), textUnmarshaler)) {
			err = refuse(path, "a named pointer type hides the unmarshaler of %v", t.Elem())
		}
		return err
	case reflect.Slice, reflect.Array:
		return c.check(usage{t.Elem(), u.addressable || t.Kind() == reflect.Slice}, path+"[]")
	case reflect.Map:
		return cmp.Or(checkKey(t.Key(), path), c.check(usage{t.Elem(), false}, path+"[]"))
	case reflect.Interface:
		if t == reflect.TypeFor[error]() {
			return refuse(path, "an interface loses its concrete type; use a string for the error's text")
		}
		return refuse(path, "an interface loses its concrete type; use a concrete type or json.RawMessage")
	case reflect.Func, reflect.Chan, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		return refuse(path, "JSON cannot represent %v", t)
	}
	return nil
}

// checkFields checks the fields of the struct u, which the struct types in outer embed. paths has the fields
// that were found so far, by their JSON names.
func (c checker) checkFields(u usage, path string, paths map[string]string, outer []reflect.Type) error {
	if isMessage(u.typ) {
		return refuse(path, "a protobuf message cannot be part of a JSON value; use a message or a plain struct throughout")
	}
	if slices.Contains(outer, u.typ) {
		return refuse(path, "the struct embeds itself; give the field a name")
	}
	for f := range u.typ.Fields() {
		if ignored(f) {
			continue
		}
		path, pointer := path+"."+f.Name, f.Type.Kind() == reflect.Pointer
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		embedded := embeddedByTag(f)
		flattened := (f.Anonymous && name == "" || embedded) && indirect(f.Type).Kind() == reflect.Struct
		var err error
		switch name = cmp.Or(name, f.Name); {
		case !f.IsExported() && (!f.Anonymous || !flattened || pointer):
			err = refuse(path, "the field is unexported; export it or tag it `json:\"-\"`")
		case strings.ContainsFunc(name, invalidInName) && name != f.Name:
			err = refuse(path, "%q is not a valid JSON field name", name)
		case embedded && !flattened:
			err = refuse(path, "with the tag option embed, its keys could overwrite other fields; remove the option")
		case flattened:
			err = c.checkFields(usage{indirect(f.Type), u.addressable || pointer}, path, paths, append(outer, u.typ))
		case paths[name] != "":
			err = refuse(path, "its JSON name %q clashes with %s", name, paths[name])
		default:
			paths[name] = path
			err = c.check(usage{f.Type, u.addressable}, path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// embeddedByTag reports whether the tag option "embed" puts the members of f into the enclosing object. That has
// no effect beside a name, on other types, or with GOEXPERIMENT=nojsonv2.
func embeddedByTag(f reflect.StructField) bool {
	tag, t := strings.Split(f.Tag.Get("json"), ","), indirect(f.Type)
	isObject := t.Kind() == reflect.Struct || t.Kind() == reflect.Map || t == reflect.TypeFor[json.RawMessage]()
	return preferred != nil && isObject && tag[0] == "" && slices.Contains(tag, "embed")
}

// isActorType reports whether t is the named type of package actor, which imports this package.
func isActorType(t reflect.Type, name string) bool {
	return t.Name() == name && t.PkgPath() == "github.com/pando-go/pando/actor"
}

// isMessage reports whether t is the struct of a protobuf message, and does not just embed one.
func isMessage(t reflect.Type) bool {
	message := reflect.TypeFor[proto.Message]()
	for f := range t.Fields() {
		if f.Anonymous && (has(f.Type, message) || f.Type.Implements(message)) {
			return false
		}
	}
	return has(t, message)
}

// ignored reports whether f is omitted on purpose or cannot hold data.
func ignored(f reflect.StructField) bool {
	return f.Tag.Get("json") == "-" || f.Name == "_" || !f.IsExported() && !f.Anonymous && f.Type.Size() == 0
}

// invalidInName reports whether r makes encoding/json ignore the name in a tag.
func invalidInName(r rune) bool {
	if r > unicode.MaxASCII {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	}
	return unicode.IsControl(r) || strings.ContainsRune("\"'`\\", r)
}

// indirect returns the type that t points to, or t if it is not a pointer.
func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

func refuse(path, reason string, args ...any) error {
	return fmt.Errorf("%s: %s", path, fmt.Sprintf(reason, args...))
}
