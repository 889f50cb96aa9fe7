package proclimit

import (
	"fmt"
	"log/slog"
	"strings"
)

// maxText is the length in bytes above which Shorten omits a part.
const maxText = 2 << 10

// Shorten returns text as valid UTF-8 of about 2 KiB at most. It omits the middle, because the cause of
// an error stands at its end.
func Shorten(text string) string {
	if len(text) > maxText {
		text = fmt.Sprintf("%s[%d bytes omitted]%s", text[:maxText/2], len(text)-maxText, text[len(text)-maxText/2:])
	}
	return strings.ToValidUTF8(text, "\uFFFD")
}

// shortenAttr shortens a long value. A stack is the program's own text, and is needed whole.
func shortenAttr(a slog.Attr) slog.Attr {
	a.Value = a.Value.Resolve()
	if kind := a.Value.Kind(); a.Key != "stack" && (kind == slog.KindString || kind == slog.KindAny) {
		if text := a.Value.String(); len(text) > maxText {
			return slog.String(a.Key, Shorten(text))
		}
	}
	return a
}

// shortenRecord returns a copy of r with short attributes.
func shortenRecord(r slog.Record) slog.Record {
	short := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	for a := range r.Attrs {
		short.AddAttrs(shortenAttr(a))
	}
	return short
}
