package main

import (
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf16"
)

// jsonWriter applies escapeInvisible to the output of -o json. Each write must consist of whole characters.
type jsonWriter struct{ to io.Writer }

// Write implements io.Writer.
func (w jsonWriter) Write(text []byte) (int, error) {
	if _, err := io.WriteString(w.to, escapeInvisible(string(text))); err != nil {
		return 0, err
	}
	return len(text), nil
}

// escapeInvisible escapes the characters in JSON that could control a terminal, or that would be lost
// as byte order marks.
func escapeInvisible(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r == '\n' || !unicode.In(r, unicode.Cc, unicode.Cf) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}
