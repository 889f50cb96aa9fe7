package apijson

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/google/jsonschema-go/jsonschema"
)

// wholeParameter holds a request that has no fields, such as a number.
const wholeParameter = "value"

// Parameters is a request in the form of URL parameters, one for each field.
type Parameters struct {
	List []Parameter

	request Type
	whole   bool // the only parameter is wholeParameter
}

// Parameter is one URL parameter.
type Parameter struct {
	Name     string
	Schema   *jsonschema.Schema
	Required bool
	// JSON reports that the value is an object or a nested array, and is written in JSON.
	JSON bool

	repeats bool // it appears once for each element of an array
	text    bool // each value is a string, even if it looks like a number
}

// Parameters returns the parameters of a request.
func (s *Schemas) Parameters(t Type) Parameters {
	p := Parameters{request: t}
	root := s.resolve(s.Request(t))
	if root.Properties == nil {
		p.List, p.whole = []Parameter{s.parameter(wholeParameter, root)}, true
		p.List[0].Required = true
	}
	for _, name := range root.PropertyOrder {
		p.List = append(p.List, s.parameter(name, root.Properties[name]))
	}
	return p
}

func (s *Schemas) parameter(name string, schema *jsonschema.Schema) Parameter {
	p, value := Parameter{Name: name, Schema: withoutNull(schema)}, s.resolve(schema)
	isArray := value.Type == "array"
	if isArray {
		value = s.resolve(value.Items)
	}
	p.JSON = value.Type == "array" || value.Type == "object"
	p.repeats, p.text = isArray && !p.JSON, value.Type == "string"
	return p
}

// Ignore removes a parameter from a query string, unless the request has a field of that name.
func (p Parameters) Ignore(query, name string) string {
	if !strings.Contains(query, name) {
		return query
	}
	values, malformed := url.ParseQuery(query)
	if _, unknown := p.find(name); malformed != nil || unknown == nil {
		return query
	}
	values.Del(name)
	return values.Encode()
}

// Decode is like [Type.Decode] for a URL's query string.
func (p Parameters) Decode(query string, v any) *Error {
	document, err := p.toJSON(query)
	if err == nil {
		if err = p.request.Decode(document, v); err != nil && p.whole {
			err.in(wholeParameter)
		}
	}
	if err != nil {
		err.InURL = true
	}
	return err
}

func (p Parameters) toJSON(query string) ([]byte, *Error) {
	values, err := url.ParseQuery(query)
	if err != nil {
		return nil, errorf("is not valid: %v", err)
	}
	maps.DeleteFunc(values, func(name string, _ []string) bool { return p.ignores(name) })
	if p.whole && len(values) == 0 {
		return nil, errorf("is missing").in(wholeParameter)
	}
	var members [][]byte
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		parameter, err := p.find(name)
		switch {
		case err != nil && !p.whole && p.request.message == nil && indirect(p.request.json).Dropped(name):
			continue
		case err != nil:
			return nil, err
		case seen[parameter.Name] || len(values[name]) > 1 && !parameter.repeats:
			return nil, repeated(name)
		}
		seen[parameter.Name] = true
		value, err := parameter.toJSON(values[name])
		if err != nil {
			return nil, err.in(name)
		}
		if !p.whole {
			value = fmt.Appendf(nil, "%s:%s", quote(parameter.Name), value)
		}
		members = append(members, value)
	}
	if p.whole {
		return members[0], nil
	}
	return fmt.Appendf(nil, "{%s}", bytes.Join(members, []byte(","))), nil
}

// ignores reports whether a parameter is unknown and may be discarded.
func (p Parameters) ignores(name string) bool {
	return p.request.ignores(name) && !slices.ContainsFunc(p.List, func(p Parameter) bool { return strings.EqualFold(p.Name, name) })
}

// find prefers an exact match, because the fields of a protobuf message may differ only in case.
func (p Parameters) find(name string) (Parameter, *Error) {
	if i := slices.IndexFunc(p.List, func(p Parameter) bool { return p.Name == name }); i >= 0 {
		return p.List[i], nil
	}
	var known []string
	for _, parameter := range p.List {
		if strings.EqualFold(parameter.Name, name) {
			return parameter, nil
		}
		known = append(known, parameter.Name)
	}
	return Parameter{}, unknown(name, known)
}

func (p Parameter) toJSON(values []string) ([]byte, *Error) {
	var elements [][]byte
	for _, value := range values {
		element := []byte(value)
		if !utf8.Valid(element) {
			return nil, errorf("must be encoded in UTF-8")
		}
		// A URL omits a parameter that has no value, so "null" is more likely a client's mistake.
		if p.text || value == "null" || !json.Valid(element) {
			element = quote(value)
		}
		elements = append(elements, element)
	}
	if p.repeats {
		return fmt.Appendf(nil, "[%s]", bytes.Join(elements, []byte(","))), nil
	}
	return elements[0], nil
}
