package apijson

import (
	"bytes"
	"encoding/json"
	"errors"
	"unicode/utf8"
)

const (
	maxDepth = 64
	// maxContainers bounds memory, because the two bytes "{}" can stand for a large struct.
	maxContainers = 50_000
)

// checkSyntax verifies that data is one JSON value in UTF-8, within the limits.
func checkSyntax(data []byte) *Error {
	switch {
	case len(bytes.TrimSpace(data)) == 0:
		return errorf("is empty; expected JSON")
	case !utf8.Valid(data) || bytes.IndexByte(data[:min(len(data), 2)], 0) >= 0:
		return errorf("must be encoded in UTF-8")
	}
	if err := checkLimits(data); err != nil || json.Valid(data) {
		return err
	}
	err, _ := errors.AsType[*json.SyntaxError](json.Unmarshal(data, new(json.RawMessage)))
	at := max(err.Offset-1, 0)
	for !utf8.RuneStart(data[at]) { // since Go 1.27, the offset follows the whole character
		at--
	}
	line := bytes.Count(data[:at], []byte("\n")) + 1
	column := utf8.RuneCount(data[bytes.LastIndexByte(data[:at], '\n')+1:at]) + 1
	if r, size := utf8.DecodeRune(data[at:]); size > 1 { // err may show only its first byte
		return errorf("is not valid JSON: line %d, column %d: invalid character %q", line, column, r)
	}
	return errorf("is not valid JSON: line %d, column %d: %v", line, column, err)
}

func checkLimits(data []byte) *Error {
	depth, containers, inString := 0, 0, false
	for i := 0; i < len(data); i++ {
		switch c := data[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '}' || c == ']':
			depth--
		case c == '{' || c == '[':
			depth++
			if depth > maxDepth {
				return errorf("is nested more than %d levels deep", maxDepth)
			}
			containers++
			if containers > maxContainers {
				return errorf("has more than %d objects and arrays", maxContainers)
			}
		}
	}
	return nil
}
