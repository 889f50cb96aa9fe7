package resp

import (
	"strconv"
	"strings"
)

// Writer appends replies to a buffer. In RESP2 it writes RESP3 types as Redis does. The zero Writer
// writes RESP2.
type Writer struct {
	Buf []byte // what was written
	V3  bool   // RESP3, after HELLO 3
	// Limit is the size in bytes beyond which bulk strings are dropped. 0 means no limit.
	Limit int
}

// Full reports whether Buf exceeds Limit and so may be incomplete.
func (w *Writer) Full() bool { return w.Limit > 0 && len(w.Buf) > w.Limit }

func (w *Writer) head(kind byte, n int64) {
	w.Buf = append(w.Buf, kind)
	w.Buf = strconv.AppendInt(w.Buf, n, 10)
	w.Buf = append(w.Buf, '\r', '\n')
}

// OK writes +OK.
func (w *Writer) OK() { w.Status("OK") }

// Status writes a simple string, which must not hold an end of line.
func (w *Writer) Status(s string) {
	w.Buf = append(w.Buf, '+')
	w.Buf = append(w.Buf, s...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// Error writes an error that begins with its code, such as "ERR syntax error".
func (w *Writer) Error(s string) {
	w.Buf = append(w.Buf, '-')
	w.Buf = append(w.Buf, oneLine.Replace(s)...)
	w.Buf = append(w.Buf, '\r', '\n')
}

var oneLine = strings.NewReplacer("\r", " ", "\n", " ")

// Int writes an integer.
func (w *Writer) Int(n int64) { w.head(':', n) }

// Bool writes 1 or 0, as an integer in both versions.
func (w *Writer) Bool(b bool) {
	if b {
		w.Int(1)
		return
	}
	w.Int(0)
}

// Bulk writes a bulk string; nil is an empty one.
func (w *Writer) Bulk(b []byte) {
	if w.Full() {
		return
	}
	w.head('$', int64(len(b)))
	w.Buf = append(w.Buf, b...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// Text is Bulk for a string.
func (w *Writer) Text(s string) {
	if w.Full() {
		return
	}
	w.head('$', int64(len(s)))
	w.Buf = append(w.Buf, s...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// Verbatim writes a verbatim string, or a bulk string in RESP2.
func (w *Writer) Verbatim(s string) {
	if !w.V3 {
		w.Text(s)
		return
	}
	w.head('=', int64(len(s))+4)
	w.Buf = append(w.Buf, "txt:"...)
	w.Buf = append(w.Buf, s...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// Null writes a null, or a null bulk string in RESP2.
func (w *Writer) Null() {
	if w.V3 {
		w.Buf = append(w.Buf, "_\r\n"...)
		return
	}
	w.Buf = append(w.Buf, "$-1\r\n"...)
}

// NullArray writes a null, or a null array in RESP2.
func (w *Writer) NullArray() {
	if w.V3 {
		w.Buf = append(w.Buf, "_\r\n"...)
		return
	}
	w.Buf = append(w.Buf, "*-1\r\n"...)
}

// Array writes the header of an array of n elements.
func (w *Writer) Array(n int) { w.head('*', int64(n)) }

// Map writes the header of a map of n pairs, or of an array of 2n elements in RESP2.
func (w *Writer) Map(n int) {
	if w.V3 {
		w.head('%', int64(n))
		return
	}
	w.head('*', 2*int64(n))
}

// Set writes the header of a set of n elements, or of an array in RESP2.
func (w *Writer) Set(n int) {
	if w.V3 {
		w.head('~', int64(n))
		return
	}
	w.head('*', int64(n))
}

// Raw appends an encoded reply.
func (w *Writer) Raw(b []byte) { w.Buf = append(w.Buf, b...) }
