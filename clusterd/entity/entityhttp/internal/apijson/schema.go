package apijson

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
)

// RefPrefix precedes the name of a definition in a reference.
const RefPrefix = "#/components/schemas/"

// Schemas builds the schemas of one OpenAPI document.
//
// It leaves only scalars to jsonschema.ForType, which refuses recursive types and integer keys, and
// differs from encoding/json for byte slices, nil maps, marshalers and the "string" option.
type Schemas struct {
	// Definitions holds the schemas of named and recursive types, to which other schemas refer.
	Definitions map[string]*jsonschema.Schema
	// OpenRequests allows unknown fields in requests.
	OpenRequests bool

	names map[definition]string
}

// definition identifies a type in one direction.
type definition struct {
	goType  reflect.Type // nil for a protobuf message
	name    string
	request bool
}

// NewSchemas returns a builder without definitions.
func NewSchemas() *Schemas {
	return &Schemas{Definitions: map[string]*jsonschema.Schema{}, names: map[definition]string{}}
}

// Request describes what [Type.Decode] accepts: every field is optional.
func (s *Schemas) Request(t Type) *jsonschema.Schema {
	if t.message != nil {
		return messageSchemas{s, true}.message(t.message)
	}
	return goSchemas{all: s, request: true}.nullable(indirect(t.json))
}

// Result describes what [Type.Encode] returns. It allows further fields, which a later program may add.
func (s *Schemas) Result(t Type) *jsonschema.Schema {
	switch {
	case t.message != nil:
		return messageSchemas{s, false}.message(t.message)
	case t.json.Go.Kind() == reflect.Pointer:
		return goSchemas{all: s}.nullable(t.json)
	}
	return goSchemas{all: s}.value(t.json)
}

// nameSeparators matches package paths, and the characters that OpenAPI does not allow in a name.
var nameSeparators = regexp.MustCompile(`[\w./-]*\.|\W`)

// refer returns a reference to a definition, which it builds on first use.
func (s *Schemas) refer(d definition, build func() *jsonschema.Schema) *jsonschema.Schema {
	if s.names[d] == "" {
		var base strings.Builder
		for word := range strings.FieldsSeq(nameSeparators.ReplaceAllString(d.name, " ")) {
			base.WriteString(strings.ToUpper(word[:1]) + word[1:])
		}
		if d.request {
			base.WriteString("Input")
		}
		name := base.String()
		for n := 2; name == "" || s.Definitions[name] != nil; n++ {
			name = base.String() + strconv.Itoa(n)
		}
		s.names[d], s.Definitions[name] = name, &jsonschema.Schema{} // build may refer to it
		s.Definitions[name] = build()
	}
	return &jsonschema.Schema{Ref: RefPrefix + s.names[d]}
}

// resolve returns the definition of a schema's values other than null.
func (s *Schemas) resolve(schema *jsonschema.Schema) *jsonschema.Schema {
	schema = withoutNull(schema)
	if schema.Ref != "" {
		return s.Definitions[strings.TrimPrefix(schema.Ref, RefPrefix)]
	}
	return schema
}

func withNull(s *jsonschema.Schema) *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{s, {Type: "null"}}}
}

func withoutNull(s *jsonschema.Schema) *jsonschema.Schema {
	if s.AnyOf != nil {
		return s.AnyOf[0]
	}
	return s
}

func newObject(closed bool) *jsonschema.Schema {
	s := &jsonschema.Schema{Type: "object", Properties: map[string]*jsonschema.Schema{}}
	if closed {
		s.AdditionalProperties = &jsonschema.Schema{Not: &jsonschema.Schema{}}
	}
	return s
}

func addProperty(object *jsonschema.Schema, name string, s *jsonschema.Schema) {
	object.Properties[name], object.PropertyOrder = s, append(object.PropertyOrder, name)
}

// goSchemas describes the types that encoding/json encodes.
type goSchemas struct {
	all     *Schemas
	request bool
	inlined []reflect.Type // the unnamed types that enclose this value within its definition
}

func (g goSchemas) nullable(t codec.JSONType) *jsonschema.Schema {
	if isNullable(t) {
		return withNull(g.value(indirect(t)))
	}
	return g.value(t)
}

// value describes an unnamed type in place, unless it contains itself, as it can through an embedded field.
func (g goSchemas) value(t codec.JSONType) *jsonschema.Schema {
	d := definition{t.Go, cmp.Or(t.Go.Name(), "Unnamed"), g.request}
	switch {
	case isLeaf(t):
		return g.leaf(t)
	case t.Go.Name() == "" && !slices.Contains(g.inlined, t.Go) && g.all.names[d] == "":
		g.inlined = append(g.inlined, t.Go)
		return g.container(t)
	}
	g.inlined = nil
	return g.all.refer(d, func() *jsonschema.Schema { return g.container(t) })
}

func (g goSchemas) container(t codec.JSONType) *jsonschema.Schema {
	switch t.Go.Kind() {
	case reflect.Slice:
		return &jsonschema.Schema{Type: "array", Items: g.nullable(t.Elem())}
	case reflect.Array:
		return &jsonschema.Schema{Type: "array", Items: g.nullable(t.Elem()), MinItems: new(t.Go.Len()), MaxItems: new(t.Go.Len())}
	case reflect.Map:
		return &jsonschema.Schema{Type: "object", AdditionalProperties: g.nullable(t.Elem())}
	}
	object := newObject(g.request && !g.all.OpenRequests)
	for _, f := range t.Fields() {
		property := g.nullable(f.Type)
		if isQuoted(f) && (g.request || !indirect(f.Type).Custom) { // a marshaler ignores the option
			*withoutNull(property) = jsonschema.Schema{Type: "string"}
		}
		addProperty(object, f.Name, property)
		if !g.request && !f.Optional {
			object.Required = append(object.Required, f.Name)
		}
	}
	return object
}

func (g goSchemas) leaf(t codec.JSONType) *jsonschema.Schema {
	switch {
	case t.Go == timeType:
		return &jsonschema.Schema{Type: "string", Format: "date-time"}
	case t.Go == numberType:
		return &jsonschema.Schema{Type: "number"}
	case t.IsText():
		return &jsonschema.Schema{Type: "string"}
	case t.Custom:
		return &jsonschema.Schema{}
	case t.Go.Kind() == reflect.Slice:
		return &jsonschema.Schema{Type: "string", ContentEncoding: "base64"}
	}
	s, _ := jsonschema.ForType(t.Go, nil) // only scalars remain, which cannot fail
	switch {
	case s.Type == "string" && g.request:
		s.Pattern = `^[^\x00]*$`
	case s.Type == "integer" && s.Minimum == nil:
		s.Format = "int64"
	case s.Type == "integer" && s.Maximum == nil:
		s.Format = "uint64"
	}
	return s
}
