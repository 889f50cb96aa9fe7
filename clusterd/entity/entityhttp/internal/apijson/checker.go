package apijson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/jsonb"
)

// maxDecodedBytes bounds the memory for elements and the targets of pointers, whose size depends on their
// type and not on their text.
const maxDecodedBytes = 32 << 20

// checker finds the first part of a document that does not fit a type. The syntax has been verified, so
// reading cannot fail.
type checker struct {
	data     []byte
	tokens   *json.Decoder
	ignore   func(name string) bool // see Type.Ignoring
	decoded  uint64                 // bytes that decoding will allocate for the values read so far
	encoded  int64                  // a lower bound for their size in a call
	minBytes map[reflect.Type]int64
}

func newChecker(data []byte, ignore func(string) bool) *checker {
	c := &checker{data: data, ignore: ignore, tokens: json.NewDecoder(bytes.NewReader(data)), minBytes: map[reflect.Type]int64{}}
	c.tokens.UseNumber()
	return c
}

func (c *checker) next() json.Token {
	token, _ := c.tokens.Token()
	return token
}

// document checks the whole document. Handlers never get a nil pointer, so null does not stand for one.
// maxEncoded is 0 if there is no limit.
func (c *checker) document(t codec.JSONType, maxEncoded int64) *Error {
	if err := c.value(indirect(t), false); err != nil {
		return err
	}
	if c.decoded > maxDecodedBytes {
		return errorf("has too many elements: they need more than %d MiB of memory", maxDecodedBytes>>20)
	}
	if maxEncoded > 0 && c.encoded > maxEncoded {
		return errorf("has too many elements: with the fields that it omits, it has more than %d bytes", maxEncoded)
	}
	return nil
}

// allocate counts n elements or pointer targets.
func (c *checker) allocate(t codec.JSONType, n int) {
	if _, ok := c.minBytes[t.Go]; !ok {
		c.minBytes[t.Go] = minBytes(t)
	}
	c.decoded += uint64(n) * uint64(t.Go.Size())
	c.encoded += int64(n) * c.minBytes[t.Go]
}

func (c *checker) value(t codec.JSONType, quoted bool) *Error {
	if isNullable(t) && bytes.TrimLeft(c.data[c.tokens.InputOffset():], " \t\r\n:,")[0] == 'n' {
		c.next()
		return nil
	}
	if t.Go.Kind() == reflect.Pointer {
		t = t.Elem()
		c.allocate(t, 1)
	}
	if isLeaf(t) {
		var raw json.RawMessage
		_ = c.tokens.Decode(&raw)
		return checkLeaf(t, raw, quoted)
	}
	isObject := t.Go.Kind() == reflect.Struct || t.Go.Kind() == reflect.Map
	switch token := c.next(); {
	case isObject && token == json.Delim('{'):
		return c.object(t)
	case isObject:
		return errorf("must be an object")
	case token == json.Delim('['):
		return c.array(t)
	}
	return errorf("must be an array")
}

func (c *checker) array(t codec.JSONType) *Error {
	n := 0
	for ; c.tokens.More(); n++ {
		if err := c.value(t.Elem(), false); err != nil {
			return err.in(strconv.Itoa(n))
		}
	}
	if t.Go.Kind() == reflect.Array && n != t.Go.Len() {
		return errorf("must have %d elements", t.Go.Len())
	}
	if t.Go.Kind() == reflect.Slice {
		c.allocate(t.Elem(), n)
	}
	c.next()
	return nil
}

func (c *checker) object(t codec.JSONType) *Error {
	seen := map[string]bool{}
	for c.tokens.More() {
		start := c.tokens.InputOffset()
		name := c.next().(string)
		if err := checkText(c.data[start:c.tokens.InputOffset()]); err != nil {
			return err.in(name)
		}
		if c.skips(t, name) {
			_ = c.tokens.Decode(new(json.RawMessage))
			continue
		}
		f, err := member(t, name)
		if err != nil {
			return err
		}
		if seen[f.Name] {
			return repeated(name)
		}
		seen[f.Name] = true
		if t.Go.Kind() == reflect.Map {
			c.decoded += uint64(t.Go.Key().Size())
			c.allocate(f.Type, 1)
		}
		if err := c.field(f); err != nil {
			return err.in(name)
		}
	}
	c.next()
	return nil
}

// skips reports whether name is an unknown field of a struct that may be discarded.
func (c *checker) skips(t codec.JSONType, name string) bool {
	if _, known := t.Field(name); known || t.Go.Kind() == reflect.Map {
		return false
	}
	return c.ignore != nil && c.ignore(name) || t.Dropped(name)
}

var zeroReporter = reflect.TypeFor[interface{ IsZero() bool }]()

func (c *checker) field(f codec.JSONField) *Error {
	before := c.encoded
	err := c.value(f.Type, isQuoted(f))
	if f.Optional && reflect.PointerTo(indirect(f.Type).Go).Implements(zeroReporter) {
		c.encoded = before // the encoder may omit the field, whatever it holds
	}
	return err
}

// member returns the field of a struct, or the entry of a map, into which name is decoded. Its Name is
// the same for all spellings of name.
func member(t codec.JSONType, name string) (codec.JSONField, *Error) {
	if t.Go.Kind() == reflect.Map {
		key, err := canonicalKey(t.Go.Key(), name)
		return codec.JSONField{Name: key, Type: t.Elem()}, err
	}
	if f, ok := t.Field(name); ok {
		return f, nil
	}
	var known []string
	for _, f := range t.Fields() {
		known = append(known, f.Name)
	}
	return codec.JSONField{}, unknown(name, known)
}

// canonicalKey returns the same text for all names that stand for one key of type t, such as "1" and "01".
func canonicalKey(t reflect.Type, name string) (string, *Error) {
	if t == reflect.TypeFor[string]() {
		return name, nil
	}
	set := reflect.New(reflect.MapOf(t, reflect.TypeFor[bool]())).Interface()
	if json.Unmarshal(fmt.Appendf(nil, "{%s:true}", quote(name)), set) == nil {
		if encoded, err := json.Marshal(set); err == nil {
			return string(encoded), nil
		}
	}
	return "", errorf("is not a valid key").in(name)
}

func checkLeaf(t codec.JSONType, raw []byte, quoted bool) *Error {
	if err := checkText(raw); err != nil {
		return err
	}
	if quoted {
		return checkQuoted(t, raw)
	}
	value := reflect.New(t.Go).Interface()
	err := json.Unmarshal(raw, value)
	if at, ok := value.(*time.Time); ok && err == nil {
		_, err = at.MarshalJSON() // an offset such as +24:00 can be read but not written
	}
	_, wrongType := errors.AsType[*json.UnmarshalTypeError](err)
	ownRules := t.Custom && t.Go != timeType
	switch {
	case ownRules && err != nil && !wrongType:
		return errorf("is not valid: %.200s", err)
	case ownRules && err == nil && !t.IsText():
		return nil
	case err != nil, raw[0] == 'n', raw[0] == '[': // encoding/json ignores null, and takes an array for []byte
		return errorf("must be %s", expectation(t))
	}
	return nil
}

// checkQuoted checks the value of a field with the "string" option.
func checkQuoted(t codec.JSONType, raw []byte) *Error {
	var inner string
	isJSON := json.Unmarshal(raw, &inner) == nil && json.Valid([]byte(inner)) && inner == strings.TrimSpace(inner)
	switch {
	case t.Custom && isJSON:
		return checkLeaf(t, []byte(inner), false)
	case t.Custom:
		return errorf("must be a string that contains JSON")
	case !isJSON || checkLeaf(t, []byte(inner), false) != nil:
		return errorf("must be a string that contains %s", expectation(t))
	}
	return nil
}

func checkText(raw []byte) *Error {
	switch err := jsonb.CheckEscapes(raw); {
	case errors.Is(err, jsonb.ErrNUL):
		return errorf("must not contain the NUL character")
	case err != nil:
		return errorf("must not contain half of a surrogate pair")
	}
	return nil
}

// expectation describes the values of a leaf.
func expectation(t codec.JSONType) string {
	switch zero := reflect.Zero(t.Go); {
	case t.Go == timeType:
		return "a time such as 2006-01-02T15:04:05Z"
	case t.IsText():
		return "a string"
	case t.Custom:
		return "of a different type"
	case zero.CanInt():
		limit := int64(math.MaxInt64) >> (64 - t.Go.Bits())
		return fmt.Sprintf("an integer from %d to %d, in plain digits", -limit-1, limit)
	case zero.CanUint():
		return fmt.Sprintf("an integer from 0 to %d, in plain digits", uint64(math.MaxUint64)>>(64-t.Go.Bits()))
	case zero.CanFloat(), t.Go == numberType:
		return "a number"
	case zero.Kind() == reflect.Bool:
		return "true or false"
	case zero.Kind() == reflect.Slice:
		return "a string in base64"
	}
	return "a string"
}

func quote(text string) []byte {
	data, _ := json.Marshal(text) // a string cannot fail
	return data
}
