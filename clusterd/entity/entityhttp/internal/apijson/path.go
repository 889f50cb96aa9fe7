package apijson

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
)

// PathFields are the fields of a request that have the names of wildcards. The zero value has none.
//
// Their values are added to the text of a request, so they are decoded like any other. Malformed text is
// left for the decoder to report.
type PathFields struct {
	List []PathField

	all Parameters
}

// PathField is a field with its wildcard.
type PathField struct {
	Parameter
	Wildcard string
}

// NewPathFields skips the wildcards that name no field.
func NewPathFields(request Type, wildcards []string) PathFields {
	p := PathFields{all: NewSchemas().Parameters(request)}
	for _, wildcard := range wildcards {
		if f := p.field(wildcard); f.Name != "" {
			p.List = append(p.List, PathField{f, wildcard})
		}
	}
	return p
}

var withoutSeparators = strings.NewReplacer("_", "", "-", "")

// field returns the field that best matches a name, or the zero Parameter. A wildcard cannot contain '-',
// and a protobuf field has a second name with '_'.
func (p PathFields) field(name string) Parameter {
	for _, matches := range []func(Parameter) bool{
		func(f Parameter) bool { return f.Name == name },
		func(f Parameter) bool { return strings.EqualFold(f.Name, name) },
		func(f Parameter) bool { return similar(f.Name, name) },
	} {
		if i := slices.IndexFunc(p.all.List, matches); i >= 0 {
			return p.all.List[i]
		}
	}
	return Parameter{}
}

func similar(a, b string) bool {
	return strings.EqualFold(withoutSeparators.Replace(a), withoutSeparators.Replace(b))
}

// names reports whether name stands for the field f.
func (p PathFields) names(f PathField, name string) bool {
	return similar(f.Name, name) && p.field(name).Name == f.Name
}

// Check returns an error unless a path can hold each of the fields.
func (p PathFields) Check() error {
	for _, f := range p.List {
		if f.JSON || f.repeats {
			return fmt.Errorf("the wildcard {%s} cannot fill an array or an object", f.Wildcard)
		}
	}
	return nil
}

// Has reports whether a wildcard fills a field.
func (p PathFields) Has(field string) bool {
	return slices.ContainsFunc(p.List, func(f PathField) bool { return f.Name == field })
}

// CoversRequest reports whether the wildcards fill all fields, so that the body may be empty.
func (p PathFields) CoversRequest() bool {
	return len(p.List) > 0 && !slices.ContainsFunc(p.all.List, func(f Parameter) bool { return !p.Has(f.Name) })
}

// FillQuery adds the fields to a query string. path returns the value of a wildcard.
func (p PathFields) FillQuery(path func(string) string, query string) (string, *Error) {
	if len(p.List) == 0 {
		return query, nil
	}
	values, malformed := url.ParseQuery(query)
	if malformed != nil {
		return query, nil
	}
	for _, f := range p.List {
		_, want, err := p.parse(f, path(f.Wildcard))
		if err != nil {
			return "", err
		}
		names := slices.Sorted(maps.Keys(values))
		i := slices.IndexFunc(names, func(name string) bool { return p.names(f, name) && !p.all.ignores(name) })
		if i < 0 {
			values.Set(f.Name, path(f.Wildcard))
		} else if value, _ := f.toJSON(values[names[i]]); !p.agrees(names[i], value, want) {
			return "", &Error{Path: []string{f.Name}, InURL: true, predicate: contradictsPath}
		}
	}
	return values.Encode(), nil
}

const contradictsPath = "contradicts the path"

// FillBody is like [PathFields.FillQuery] for a body.
func (p PathFields) FillBody(path func(string) string, body []byte) ([]byte, *Error) {
	for _, f := range p.List {
		value, want, err := p.parse(f, path(f.Wildcard))
		if err != nil {
			return nil, err
		}
		text := bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))
		switch {
		case len(text) == 0 && p.CoversRequest():
			body = p.document(f.Name, value)
		case checkSyntax(text) != nil, !p.all.whole && text[0] != '{':
			return body, nil
		case !p.all.whole:
			body, err = p.fillObject(text, f, value, want)
		case !p.agrees(f.Name, text, want):
			err = errorf(contradictsPath)
		}
		if err != nil {
			return nil, err
		}
	}
	return body, nil
}

// fillObject adds a field to a valid object, unless it has that field already.
func (p PathFields) fillObject(object []byte, f PathField, value []byte, want reflect.Value) ([]byte, *Error) {
	tokens, separator := json.NewDecoder(bytes.NewReader(object)), ""
	var member json.RawMessage
	for _, _ = tokens.Token(); tokens.More(); separator = "," {
		token, _ := tokens.Token()
		_ = tokens.Decode(&member)
		if name := token.(string); p.names(f, name) && !p.all.request.ignores(name) {
			if !p.agrees(name, member, want) {
				return nil, errorf(contradictsPath).in(name)
			}
			return object, nil
		}
	}
	return slices.Concat(object[:len(object)-1], fmt.Appendf(nil, "%s%s:%s}", separator, quote(f.Name), value)), nil
}

// parse returns the JSON of a wildcard's value, and a request with only that field.
func (p PathFields) parse(f PathField, text string) (value []byte, request reflect.Value, err *Error) {
	value, err = f.toJSON([]string{text})
	if err == nil {
		request, err = p.decode(f.Name, value)
	}
	if err != nil {
		err.Path, err.InURL = []string{f.Wildcard}, true
	}
	return value, request, err
}

// agrees reports whether a request with only this field equals want.
func (p PathFields) agrees(name string, value []byte, want reflect.Value) bool {
	got, err := p.decode(name, value)
	switch {
	case err != nil:
		return false
	case p.all.request.message != nil:
		return proto.Equal(messageAt(got), messageAt(want))
	}
	return reflect.DeepEqual(got.Interface(), want.Interface())
}

// decode ignores no name, or any value would agree with a zero in the path.
func (p PathFields) decode(name string, value []byte) (reflect.Value, *Error) {
	request := reflect.New(p.all.request.goType)
	return request, p.all.request.Ignoring(nil).Decode(p.document(name, value), request.Interface())
}

// document returns a request with one field.
func (p PathFields) document(name string, value []byte) []byte {
	if p.all.whole {
		return value
	}
	return fmt.Appendf(nil, "{%s:%s}", quote(name), value)
}
