package plainjson

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"runtime"
)

var (
	jsonMarshaler   = reflect.TypeFor[json.Marshaler]()
	jsonUnmarshaler = reflect.TypeFor[json.Unmarshaler]()
	textMarshaler   = reflect.TypeFor[encoding.TextMarshaler]()
	textUnmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()

	numberType = reflect.TypeFor[json.Number]()
)

// has reports whether *t implements iface. It is false if t is itself a pointer
// or an interface.
func has(t, iface reflect.Type) bool { return reflect.PointerTo(t).Implements(iface) }

// effective returns the interface that encoding/json prefers to iface if t has it, and otherwise iface.
// A json.Number counts as a plain number, although it has such methods since Go 1.27.
func effective(t, iface reflect.Type) reflect.Type {
	if newer := preferred[iface]; newer != nil && has(t, newer) && t != numberType {
		return newer
	}
	return iface
}

// Calls reports whether encoding/json calls a method of *t for iface, which is one of its four interfaces for
// JSON and text. Since Go 1.27, that may be the method of a newer interface.
func Calls(t, iface reflect.Type) bool { return has(t, effective(t, iface)) }

// checkMarshalers verifies that encoding/json will call the type's marshaling
// methods, if it has any, and that they cover the whole value. UnmarshalJSON
// alone is allowed, since that is the usual way to accept an older format.
func checkMarshalers(u usage, path string) error {
	t, marshaler, unmarshaler := u.typ, textMarshaler, textUnmarshaler
	if Calls(t, jsonMarshaler) {
		marshaler = jsonMarshaler
	}
	if marshaler == jsonMarshaler || Calls(t, jsonUnmarshaler) {
		unmarshaler = jsonUnmarshaler
	}
	if err := cmp.Or(checkPreferred(t, path, marshaler), checkPreferred(t, path, unmarshaler)); err != nil {
		return err
	}
	marshaler, unmarshaler = effective(t, marshaler), effective(t, unmarshaler)
	marshals, unmarshals := has(t, marshaler), has(t, unmarshaler)
	switch {
	case marshals && !unmarshals:
		return refuse(path, "%v implements %v but not %v", t, marshaler, unmarshaler)
	case !marshals && unmarshals && unmarshaler == textUnmarshaler && t.Kind() != reflect.String:
		return refuse(path, "%v implements %v but not %v", t, unmarshaler, marshaler)
	case marshals && !u.addressable && !t.Implements(marshaler):
		return refuse(path, "the marshaler of %v is not called on a copy, such as a map value; use *%v", t, t)
	case unmarshals && t.Name() == "":
		return refuse(path, "the unmarshaler of an unnamed struct is not called; give the embedded field a name")
	}
	return checkPromoted(t, path, marshaler, unmarshaler)
}

// checkPreferred refuses a type whose encoding has changed by accident, because encoding/json has begun to
// prefer another of its methods to that of iface.
func checkPreferred(t reflect.Type, path string, iface reflect.Type) error {
	newer := effective(t, iface)
	if newer == iface {
		return nil
	}
	source, promoted := promotedFrom(t, newer)
	switch {
	case promoted && (indirect(source.Type) == numberType || has(t, iface) && declares(t, iface)):
		return refuse(path, "since Go 1.27, %v is encoded through the %v of the embedded %s; implement that interface, or give the field a name", t, newer, source.Name)
	case promoted:
		return checkPreferred(indirect(source.Type), path+"."+source.Name, iface)
	case iface == textMarshaler && !has(t, iface):
		return refuse(path, "since Go 1.27, %v is encoded through its AppendText method; rename the method, or add MarshalText and UnmarshalText", t)
	}
	return nil
}

// checkPromoted refuses a struct that inherits one of the interfaces from an
// embedded field, unless that field is all of its data.
func checkPromoted(t reflect.Type, path string, ifaces ...reflect.Type) error {
	for _, iface := range ifaces {
		source, ok := promotedFrom(t, iface)
		if !ok {
			continue
		}
		for f := range t.Fields() {
			if f.Name != source.Name && !ignored(f) {
				return refuse(path+"."+f.Name, "it is hidden by the %v of the embedded %s; give the embedded field a name", iface, source.Name)
			}
		}
		path := path + "." + source.Name
		if !has(source.Type, iface) {
			return refuse(path, "its promoted %v would be called on nil; give the field a name", iface)
		}
		if err := checkPromoted(source.Type, path, iface); err != nil {
			return err
		}
	}
	return nil
}

// promotedFrom returns the embedded field from which t inherits iface, if any.
func promotedFrom(t, iface reflect.Type) (reflect.StructField, bool) {
	if t.Kind() == reflect.Struct && has(t, iface) {
		for f := range t.Fields() {
			if f.Anonymous && (has(f.Type, iface) || f.Type.Implements(iface)) {
				return f, !declares(t, iface)
			}
		}
	}
	return reflect.StructField{}, false
}

// declares reports whether t declares the method of iface itself. Reflection
// does not distinguish promoted methods, but they have no source file.
func declares(t, iface reflect.Type) bool {
	if !t.Implements(iface) {
		t = reflect.PointerTo(t)
	}
	// The names are constants so that the linker can still drop unused methods.
	var m reflect.Method
	switch iface {
	case jsonMarshaler:
		m, _ = t.MethodByName("MarshalJSON")
	case jsonUnmarshaler:
		m, _ = t.MethodByName("UnmarshalJSON")
	case textMarshaler:
		m, _ = t.MethodByName("MarshalText")
	case textUnmarshaler:
		m, _ = t.MethodByName("UnmarshalText")
	case preferred[jsonMarshaler]:
		m, _ = t.MethodByName("MarshalJSONTo")
	case preferred[jsonUnmarshaler]:
		m, _ = t.MethodByName("UnmarshalJSONFrom")
	case preferred[textMarshaler]:
		m, _ = t.MethodByName("AppendText")
	}
	pc := m.Func.Pointer()
	fn := runtime.FuncForPC(pc)
	file, _ := fn.FileLine(pc)
	return file != "<autogenerated>"
}

// checkKey verifies that map keys of type t are decoded as they were encoded.
func checkKey(t reflect.Type, path string) error {
	zero := reflect.Zero(t)
	marshals, unmarshals := t.Implements(textMarshaler), has(t, textUnmarshaler)
	switch {
	case t.Kind() == reflect.String && marshals && unmarshals:
		return refuse(path, "map keys of the string type %v are decoded with UnmarshalText but not encoded with MarshalText; use string keys", t)
	case t.Kind() == reflect.String:
		return nil
	case marshals && unmarshals:
		return cmp.Or(checkPreferred(t, path+"[key]", textMarshaler), checkPromoted(t, path+"[key]", textMarshaler, textUnmarshaler))
	case !marshals && !unmarshals && (zero.CanInt() || zero.CanUint()):
		return checkPreferred(t, path+"[key]", textMarshaler)
	}
	return refuse(path, "the map key %v must be a string, an integer, or a value with both MarshalText and UnmarshalText", t)
}
