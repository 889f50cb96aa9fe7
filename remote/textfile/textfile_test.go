package textfile_test

import (
	"encoding/binary"
	"testing"
	"unicode/utf16"

	"github.com/pando-go/pando/remote/textfile"
)

// wide is text in UTF-16.
func wide(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return string(b)
}

func TestDecode(t *testing.T) {
	const text = "n1:7000\nbücher:7000 # 😀\n"
	const plain = "n1:7000\nn2:7000\n"
	for _, tt := range []struct{ name, file, want string }{
		{"as it should be", text, text},
		{"empty", "", ""},
		{"UTF-8 with a mark", "\ufeff" + text, text},
		{"UTF-16 little-endian", wide("\ufeff"+text, binary.LittleEndian), text},
		{"UTF-16 big-endian", wide("\ufeff"+text, binary.BigEndian), text},
		{"UTF-16 little-endian without a mark", wide(plain, binary.LittleEndian), plain},
		{"UTF-16 big-endian without a mark", wide(plain, binary.BigEndian), plain},
		{"two files with marks, joined", "\ufeffa\r\n\ufeffb\r\n", "a\nb\n"},
		{"Windows", "a\r\nb\r\n", "a\nb\n"},
		{"an old Macintosh", "a\rb\r", "a\nb\n"},
		{"UTF-16 from Windows", wide("\ufeffa\r\nb", binary.LittleEndian), "a\nb"},
		{"another code page", "b\xfccher\r\n", "b\xfccher\r\n"},
		{"no text at all", "\x00\xff\r\x01", "\x00\xff\r\x01"},
	} {
		if got := textfile.Decode([]byte(tt.file)); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte("\xff\xfea\x00\r\x00\n\x00"))
	f.Add([]byte("\xef\xbb\xbfa\r"))
	f.Fuzz(func(t *testing.T, file []byte) {
		if got := textfile.Decode(file); len(got) > 3*len(file) {
			t.Errorf("%q: got %d bytes of %d", file, len(got), len(file))
		}
	})
}
