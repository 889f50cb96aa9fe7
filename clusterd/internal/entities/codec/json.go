package codec

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
)

// maxJSONDepth is the deepest nesting that encoding/json decodes. It encodes
// deeper values without an error.
const maxJSONDepth = 10000

var errTooDeep = errors.New("value is cyclic or nested too deeply")

// jsonFormat is the format of every type that is not a protobuf message.
type jsonFormat struct{ root *schema }

func newJSONFormat(t reflect.Type) (format, error) {
	root, err := schemaBuilder{}.build(usage{t, true}, t.String())
	return jsonFormat{root}, err
}

func (f jsonFormat) encode(v any, unknownFields []byte) ([]byte, error) {
	data, err := marshal(v)
	if err != nil {
		return nil, err
	}
	if err := checkText(data, f.root, reflect.ValueOf(v).Elem()); err != nil {
		return nil, err
	}
	if bytes.Count(data, []byte("{"))+bytes.Count(data, []byte("[")) > maxJSONDepth && !json.Valid(data) {
		return nil, errTooDeep
	}
	switch {
	case len(unknownFields) == 0:
		return data, nil
	case data[0] != '{':
		return nil, errors.New("a nil state cannot keep its unknown fields")
	case string(data) == "{}":
		return slices.Concat([]byte("{"), unknownFields, []byte("}")), nil
	}
	return slices.Concat(data[:len(data)-1], []byte(","), unknownFields, []byte("}")), nil
}

func (jsonFormat) decode(data []byte, v any) error { return json.Unmarshal(data, v) }

func (f jsonFormat) decodeState(data []byte, v any) (Unknown, error) {
	if err := json.Unmarshal(data, v); err != nil {
		return Unknown{}, err
	}
	s := scanner{data: data}
	nested := s.value(f.root, true)
	return Unknown{Nested: strings.TrimPrefix(nested, "."), fields: s.unknownFields}, nil
}

// marshal is json.Marshal without HTML escaping, which would make some
// characters six times as large.
func marshal(v any) ([]byte, error) {
	var out appender
	enc := json.NewEncoder(&out)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(out, []byte("\n")), nil
}

// appender is a writer that, unlike bytes.Buffer, has no minimum size. Most
// results are small, and receipts keep them.
type appender []byte

func (a *appender) Write(p []byte) (int, error) {
	*a = append(*a, p...)
	return len(p), nil
}
