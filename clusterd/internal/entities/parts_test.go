package entities

import (
	"reflect"
	"testing"
)

// The layer test keeps other packages from importing this one. These parts share the executor's package.
func TestPartsDoNotReferToTheExecutor(t *testing.T) {
	executor, seen := reflect.TypeFor[turnExecutor](), map[reflect.Type]bool{}
	seen[reflect.TypeFor[shard]()] = true // it outlives its runs, and leads only to the current one
	var visit func(path string, typ reflect.Type)
	visit = func(path string, typ reflect.Type) {
		if typ == executor {
			t.Errorf("%s is the executor", path)
		}
		if typ == executor || seen[typ] {
			return
		}
		seen[typ] = true
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map, reflect.Chan:
			visit(path, typ.Elem())
		case reflect.Struct: // including atomic and weak pointers
			for field := range typ.Fields() {
				visit(path+"."+field.Name, field.Type)
			}
		}
	}
	for _, part := range []reflect.Type{reflect.TypeFor[notes](), reflect.TypeFor[taskRun](), reflect.TypeFor[taskEnd](), reflect.TypeFor[clockRepair]()} {
		visit(part.Name(), part)
	}
}
