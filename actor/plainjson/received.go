package plainjson

import (
	"bytes"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file has the part of the decoder that [decodePlain] does not use. It decides what that would give up on.

// unusual decodes the value at start again, after the plain methods have declined it.
func (d *decoder) unusual(s *schema, v reflect.Value, start int) bool {
	d.pos = start
	raw, ok := d.rawValue()
	switch {
	case !ok:
		return d.check(errMalformed)
	case s.custom && d.links != nil:
		plain, ok := d.links.flatten(nil, raw, 0)
		if !ok {
			return d.check(errTooManyCopies)
		}
		return d.check(json.Unmarshal(plain, v.Addr().Interface()))
	case s.custom:
		return d.check(json.Unmarshal(bytes.Clone(raw), v.Addr().Interface()))
	case raw[0] == '{' || raw[0] == '[':
		return d.check(fmt.Errorf("%.40q does not fit the type %v", raw, s.typ))
	}
	l := lexer{data: raw, extended: true}
	if text, ok := l.plainText(); ok && l.atEnd() && setExtended(v, text) {
		return true
	}
	return d.check(json.Unmarshal(raw, v.Addr().Interface()))
}

// setExtended stores a float or a time that standard JSON cannot represent.
func setExtended(v reflect.Value, text []byte) bool {
	switch {
	case v.CanFloat() && slices.Contains([]string{"NaN", "+Inf", "-Inf"}, string(text)):
		f, _ := strconv.ParseFloat(string(text), 64)
		v.SetFloat(f)
		return true
	case v.Type() == timeType:
		t, ok := parseFarTime(text)
		*v.Addr().Interface().(*time.Time) = t
		return ok
	}
	return false
}

// stringified decodes the value of a field with the option "string".
func (d *decoder) stringified(s *schema, v reflect.Value) bool {
	if d.acceptWord("null") {
		return true
	}
	text, ok := d.text()
	if !ok {
		return d.check(fmt.Errorf("the %v is not in a string", s.typ))
	}
	_, err := Unmarshal(text, v.Addr().Interface())
	return d.check(err)
}

// textKey decodes the key of a map with its own method.
func (d *decoder) textKey(v reflect.Value) bool {
	text, ok := d.text()
	if !ok {
		return false
	}
	v.SetZero()
	err := v.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText(bytes.Clone(text))
	return err == nil || v.Type() == timeType && setExtended(v, text) || d.check(err)
}

// otherMember reads the name at start again, which is not exactly that of a field. Like encoding/json, it returns a
// field whose name differs only in case. If there is none, it skips the value, and sets dropped unless that is zero.
func (d *decoder) otherMember(s *schema, start int, dropped *string) (f *field, ok bool) {
	d.pos = start
	name, ok := d.text()
	if !ok || !d.accept(':') {
		return nil, false
	}
	for _, f := range s.fields {
		if strings.EqualFold(f.name, string(name)) {
			return f, true
		}
	}
	raw, ok := d.rawValue()
	if *dropped == "" && !slices.Contains([]string{"null", "false", "0", `""`, "[]", "{}"}, string(raw)) {
		*dropped = string(name)
	}
	return nil, ok && (d.links != nil || json.Valid(raw))
}

// allowDropping fails if the object for the struct v, which had a field that v lacks, also lacked one that v has.
func (d *decoder) allowDropping(s *schema, v reflect.Value, seen *fieldSet, dropped string) bool {
	for _, f := range s.fields {
		// An error means that the field is behind an embedded pointer, which the sender may have left nil.
		if _, err := v.FieldByIndexErr(f.index); err == nil && !seen.has(f.position) && !d.senderFields.mayOmit(f, dropped) {
			return d.check(fmt.Errorf("the sender's type has the field %.100q and lacks %q, so a field was renamed or it is another type; "+
				"keep the old name in a json tag, or add and remove fields in separate upgrades", dropped, f.name))
		}
	}
	d.dropped = dropped
	return true
}
