package apijson

import (
	"github.com/google/jsonschema-go/jsonschema"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// messageSchemas describes protobuf messages in their canonical JSON form.
type messageSchemas struct {
	all     *Schemas
	request bool
}

func (m messageSchemas) message(d protoreflect.MessageDescriptor) *jsonschema.Schema {
	switch d.ParentFile().Path() {
	case "google/protobuf/timestamp.proto":
		return &jsonschema.Schema{Type: "string", Format: "date-time"}
	case "google/protobuf/duration.proto", "google/protobuf/field_mask.proto":
		return &jsonschema.Schema{Type: "string"}
	case "google/protobuf/wrappers.proto":
		return m.element(d.Fields().Get(0))
	case "google/protobuf/any.proto", "google/protobuf/struct.proto":
		return &jsonschema.Schema{}
	}
	return m.all.refer(definition{name: string(d.FullName()), request: m.request}, func() *jsonschema.Schema {
		object := newObject(m.request && !m.all.OpenRequests)
		for i := range d.Fields().Len() {
			f := d.Fields().Get(i)
			addProperty(object, f.JSONName(), m.field(f))
		}
		return object
	})
}

func (m messageSchemas) field(f protoreflect.FieldDescriptor) *jsonschema.Schema {
	switch {
	case f.IsMap():
		return &jsonschema.Schema{Type: "object", AdditionalProperties: m.element(f.MapValue())}
	case f.IsList():
		return &jsonschema.Schema{Type: "array", Items: m.element(f)}
	}
	return m.element(f)
}

func (m messageSchemas) element(f protoreflect.FieldDescriptor) *jsonschema.Schema {
	switch f.Kind() {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return m.message(f.Message())
	case protoreflect.EnumKind:
		s := &jsonschema.Schema{Types: []string{"string", "integer"}} // a value without a name is a number
		for i := range f.Enum().Values().Len() {
			s.Examples = append(s.Examples, f.Enum().Values().Get(i).Name())
		}
		return s
	case protoreflect.BoolKind:
		return &jsonschema.Schema{Type: "boolean"}
	case protoreflect.StringKind:
		return &jsonschema.Schema{Type: "string"}
	case protoreflect.BytesKind:
		return &jsonschema.Schema{Type: "string", ContentEncoding: "base64"}
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return &jsonschema.Schema{Types: []string{"number", "string"}} // "NaN" and the infinities
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		return &jsonschema.Schema{Type: "integer", Format: "int32"}
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return &jsonschema.Schema{Type: "integer", Format: "uint32"}
	}
	return &jsonschema.Schema{Type: "string", Pattern: "^-?[0-9]+$"} // 64-bit integers
}
