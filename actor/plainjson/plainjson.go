// Package plainjson is support code for Pando's JSON encodings, and is not for applications, which should use
// encoding/json. It reads and writes plain values in one pass: booleans, numbers, strings, times and refs, and the
// structs, pointers, slices, arrays and maps of these.
//
// It exists because the codec takes most of the time of a remote message, and the libraries that give the same
// guarantees cost 1.6 times the CPU.
//
// [Append] and [Unmarshal] are for values that travel between nodes. They have the format of encoding/json, and
// extend it for the values that it refuses or alters:
//
//   - A NaN or an infinity is the string "NaN", "+Inf" or "-Inf".
//   - A string keeps its invalid UTF-8.
//   - A time is written in UTC if its offset has seconds, which RFC 3339 would drop. A time that RFC 3339 cannot
//     represent is a string of its Unix seconds, its nanoseconds and its offset.
//
// They leave three kinds of types to encoding/json, without these extensions: one with its own marshaler or
// unmarshaler, a struct with the tag option embed, case or format or with a malformed one, and a type that CheckState
// refuses.
//
// [AppendState] and [UnmarshalState] are for the states of in-memory entities, and also keep shared pointers, shared
// maps and cycles. [UnmarshalFunc] is for stored values, which are standard JSON. [CheckType] finds the types whose
// values would lose data, and [Declare] names the types that travel without registration. All functions are safe for
// concurrent use.
package plainjson

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math"
	"reflect"
)

const (
	// shallowDepth is the nesting up to which UnmarshalFunc decodes, and Append does not look for cycles.
	shallowDepth = 100
	// maxDepth admits the 10,000 levels of encoding/json, each with a pointer.
	maxDepth = 20_001
)

// Append appends the encoding of v to b. After an error, it returns b unchanged.
func Append(b []byte, v any) ([]byte, error) {
	if v == nil {
		return append(b, "null"...), nil
	}
	e := encoders.Get().(*encoder) // has a buffer of its own, so that b grows only once
	*e = encoder{out: e.out[:0]}
	defer e.release()
	if !e.value(schemaOf(reflect.TypeOf(v)), reflect.ValueOf(v), 0) {
		return b, e.describe()
	}
	return append(b, e.out...), nil
}

// Unmarshal reverses [Append]. v must point to a zero value, which must not be used after an error. Unmarshal
// accepts any input, and the caller may reuse data afterwards, even if an unmarshaler has kept its argument.
//
// The sender may have another version of the type. A field that it lacks stays zero. A field that only the sender
// has is dropped, and Unmarshal returns the name of one such field that was not zero. If an object shows both, a
// field was probably renamed, and that is an error. A field that its tag lets the sender omit does not count as
// lacking.
func Unmarshal(data []byte, v any) (dropped string, err error) {
	p := reflect.ValueOf(v)
	d := decoder{data: data, extended: true, limit: math.MaxInt64, maxDepth: maxDepth}
	if d.value(schemaOf(p.Type().Elem()), p.Elem(), 0) && d.atEnd() {
		return d.dropped, nil
	}
	d.err = cmp.Or(d.err, errMalformed)
	return "", d.describe()
}

// UnmarshalFunc has the result of unmarshal, which is json.Unmarshal or a stricter variant, for a pointer to a zero
// value. It calls unmarshal with a document that has at least the values that are not plain, and all unknown
// fields. It makes no call if there are none. If that document is malformed, a second call may follow with all of
// data. It reports no error of its own, and an unmarshaler runs exactly as often as it would in encoding/json. The
// caller may reuse data afterwards.
//
// It accepts any input. Its slices and maps grow like those of json.Unmarshal. The work that it discards before it
// leaves a document to unmarshal allocates at most 16 KiB plus 50 times the length of data, whatever the sizes
// of the types are.
//
// After an error, *v must not be used. If a type has unmarshalers, the Offset of a json.UnmarshalTypeError
// may not count the plain values before it.
func UnmarshalFunc(data []byte, v any, unmarshal func(data []byte, v any) error) error {
	p := reflect.ValueOf(v)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return unmarshal(data, v)
	}
	s := schemaOf(p.Type().Elem())
	rest, ok := decodePlain(data, s, p.Elem())
	if ok && rest == nil {
		return nil
	}
	if ok {
		if err := unmarshal(rest, v); err == nil || json.Valid(rest) {
			return err
		}
		// No unmarshaler has run. Describe the syntax error as it is in the whole document.
	}
	if s.holdsOpaque {
		data = bytes.Clone(data) // an unmarshaler gets a part of it
	}
	p.Elem().SetZero()
	return unmarshal(data, v)
}
