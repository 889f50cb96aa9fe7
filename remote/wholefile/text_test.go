package wholefile_test

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/pando-go/pando/remote/wholefile"
)

// wide is text in UTF-16.
func wide(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return string(b)
}

func TestText(t *testing.T) {
	const text = "n1:7000\nbücher:7000 # 😀\n"
	for _, tt := range []struct{ name, file, want string }{
		{"as it should be", text, text},
		{"empty", "", ""},
		{"UTF-8 with a mark", "\ufeff" + text, text},
		{"UTF-16 little-endian", wide("\ufeff"+text, binary.LittleEndian), text},
		{"UTF-16 big-endian", wide("\ufeff"+text, binary.BigEndian), text},
		{"two files with marks, joined", "\ufeffa\r\n\ufeffb\r\n", "a\nb\n"},
		{"Windows", "a\r\nb\r\n", "a\nb\n"},
		{"an old Macintosh", "a\rb\r", "a\nb\n"},
		{"UTF-16 from Windows", wide("\ufeffa\r\nb", binary.LittleEndian), "a\nb"},
		{"another code page", "b\xfccher\r\n", "b\xfccher\n"},
	} {
		if got, err := wholefile.Text([]byte(tt.file)); err != nil || got != tt.want {
			t.Errorf("%s: got %q, %v, want %q", tt.name, got, err, tt.want)
		}
	}
}

func TestTextNamesTheCause(t *testing.T) {
	const text, unmarked = "secret\n", "UTF-16 without a byte-order mark"
	for _, tt := range []struct{ name, file, want string }{
		{"little-endian without a mark", wide(text, binary.LittleEndian), unmarked},
		{"big-endian without a mark", wide(text, binary.BigEndian), unmarked},
		{"UTF-16 appended to UTF-8", text + wide("\ufeff# "+text, binary.LittleEndian), unmarked},
		{"UTF-32", "\xff\xfe\x00\x00s\x00\x00\x00", "UTF-32"},
		{"UTF-8 appended to UTF-16", wide("\ufeff"+text, binary.LittleEndian) + "\n", "ends within a character"},
	} {
		got, err := wholefile.Text([]byte(tt.file))
		if got != "" || err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %q, %v, want an error with %q", tt.name, got, err, tt.want)
		}
	}
}

func FuzzText(f *testing.F) {
	f.Add([]byte("\xff\xfea\x00\r\x00\n\x00"))
	f.Add([]byte("\xef\xbb\xbfa\r"))
	f.Fuzz(func(t *testing.T, file []byte) {
		if got, _ := wholefile.Text(file); len(got) > 3*len(file) {
			t.Errorf("%q: got %d bytes of %d", file, len(got), len(file))
		}
	})
}
