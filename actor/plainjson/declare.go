package plainjson

import (
	"fmt"
	"maps"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
)

// Declared is a type that a process has declared as the message type of a kind, topic, actor or ref, or as the
// reply of an ask. Such a type travels between nodes without registration.
type Declared struct {
	// Go is the type itself.
	Go reflect.Type
	// WireName is "json:" and the type's name with the import paths of its packages, as in
	// "json:[]example.com/shop.Order".
	WireName string
	// Check returns an error that names a field if JSON would lose a part of the type's values.
	Check func() error

	ambiguous atomic.Bool
}

// Ambiguous reports whether another declared type has the same WireName, as types inside two functions can.
func (t *Declared) Ambiguous() bool { return t.ambiguous.Load() }

var (
	byName    sync.Map   // *Declared by its name with import paths
	byPrinted sync.Map   // *Declared by the name that Go prints; nil if several have it
	declareMu sync.Mutex // serializes the writers of the maps
)

// types has the declared types by their address. Each ask reads it, so it is a plain map that Declare replaces.
var types atomic.Pointer[map[uintptr]*Declared]

func address(t reflect.Type) uintptr { return uintptr(reflect.ValueOf(t).UnsafePointer()) }

// Declare records t, which may be recorded already. It returns nil for an interface, whose values have other types.
func Declare(t reflect.Type) *Declared {
	if t == nil || t.Kind() == reflect.Interface {
		return nil
	}
	if known := DeclaredType(t); known != nil {
		return known
	}
	declareMu.Lock()
	defer declareMu.Unlock()
	if known := DeclaredType(t); known != nil {
		return known
	}
	name := strings.ReplaceAll(fullName(t), "encoding/json/jsontext.Value", "encoding/json.RawMessage") // an alias since Go 1.27
	declared := &Declared{Go: t, WireName: "json:" + name, Check: sync.OnceValue(func() error { return CheckType(t, false) })}
	if other, taken := byName.LoadOrStore(name, declared); taken {
		other.(*Declared).ambiguous.Store(true)
		declared.ambiguous.Store(true)
	}
	if _, taken := byPrinted.LoadOrStore(t.String(), declared); taken {
		byPrinted.Store(t.String(), nil)
	}
	all := map[uintptr]*Declared{address(t): declared}
	if old := types.Load(); old != nil {
		maps.Copy(all, *old)
	}
	types.Store(&all)
	return declared
}

// DeclaredType returns the record of t, or nil if it is not declared.
func DeclaredType(t reflect.Type) *Declared {
	all := types.Load()
	if all == nil || t == nil {
		return nil
	}
	return (*all)[address(t)]
}

// DeclaredName returns the declared type with a name, or nil. The name may also be the one that Go prints, such as
// "shop.Order", if only one type has it. That is the usual name in a registration, which a rolling upgrade can
// therefore add or remove.
func DeclaredName(name string) *Declared {
	if t := load(&byName, name); t != nil {
		return t
	}
	return load(&byPrinted, name)
}

func load(m *sync.Map, name string) *Declared {
	v, _ := m.Load(name)
	t, _ := v.(*Declared)
	return t
}

// fullName is like t.String, but has import paths in place of the names of packages.
func fullName(t reflect.Type) string {
	switch kind := t.Kind(); {
	case t.PkgPath() != "":
		return t.PkgPath() + "." + t.Name()
	case kind == reflect.Pointer:
		return "*" + fullName(t.Elem())
	case kind == reflect.Slice:
		return "[]" + fullName(t.Elem())
	case kind == reflect.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), fullName(t.Elem()))
	case kind == reflect.Map:
		return fmt.Sprintf("map[%s]%s", fullName(t.Key()), fullName(t.Elem()))
	}
	return t.String()
}
