package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/remote/wholefile"
)

// stateFile is the output of pandoctl state, and the input of replace-state. Only the entity's node
// decodes the state, so its numbers are not rounded on the way.
type stateFile struct {
	inspect.StateHeader
	State json.RawMessage `json:"state,omitempty"`
}

// maxStateFileBytes leaves room for indentation and for UTF-16.
const maxStateFileBytes = 32 << 20

func formatStateFile(s inspect.EditableState) (string, error) {
	var compact strings.Builder
	encoder := json.NewEncoder(&compact)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(stateFile{s.StateHeader, json.RawMessage(s.State)}); err != nil {
		return "", err
	}
	text := escapeInvisible(compact.String())
	if indented := indentJSON(text); len(indented) <= maxStateFileBytes/4 {
		return indented, nil
	}
	return text, nil
}

func readStateFile(path string) (stateFile, error) {
	file, err := os.Open(path)
	if err != nil {
		return stateFile{}, errors.Unwrap(err) // the caller names the file
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxStateFileBytes+1))
	switch {
	case err != nil:
		return stateFile{}, err
	case len(data) > maxStateFileBytes:
		return stateFile{}, fmt.Errorf("the file is larger than %d MiB", maxStateFileBytes>>20)
	}
	text, err := wholefile.Text(data)
	if err != nil {
		return stateFile{}, err
	}
	return parseStateFile([]byte(text))
}

// parseStateFile returns a file's content, with the state in compact form.
func parseStateFile(text []byte) (f stateFile, err error) {
	const advice = `use the output of pandoctl state, and edit its field "state"`
	switch {
	case len(bytes.TrimSpace(text)) == 0:
		return f, errors.New("the file is empty: " + advice)
	case !utf8.Valid(text):
		return f, errors.New("the file is not Unicode text: save it as UTF-8")
	}
	if e, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(text, new(struct{}))); ok {
		return f, fmt.Errorf("line %d: %w", 1+bytes.Count(text[:max(e.Offset-1, 0)], []byte("\n")), e)
	}
	var compact bytes.Buffer
	_ = json.Compact(&compact, text) // the syntax is valid
	decoder := json.NewDecoder(&compact)
	decoder.DisallowUnknownFields()
	switch err := decoder.Decode(&f); {
	case err != nil:
		return f, fmt.Errorf("%.200s: %s", strings.TrimPrefix(err.Error(), "json: "), advice)
	case f.Revision == "" || f.State == nil:
		return f, errors.New(`the field "revision" or "state" is missing: ` + advice)
	case len(f.State) > inspect.MaxEditableBytes:
		return f, fmt.Errorf("the state has %d bytes; the limit is %d", len(f.State), inspect.MaxEditableBytes)
	}
	return f, nil
}
