// Package textfile is support code for reading Pando's configuration files; applications do not
// need it. It normalizes hand-edited files such as seed lists, join secrets and certificates.
// Editors may add a byte-order mark, save as UTF-16, or use any of three line endings. Users cannot
// see these differences, so they must not affect the result.
//
//	text, err := os.ReadFile(path)
//	…
//	for line := range strings.Lines(textfile.Decode(text)) {
package textfile

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

var (
	utf16BOMs  = map[string]binary.ByteOrder{"\xff\xfe": binary.LittleEndian, "\xfe\xff": binary.BigEndian}
	normalizer = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "") // concatenated files may have several marks
)

// Decode returns the text of a file in UTF-8, without byte-order marks, and with "\n" line endings.
// Input that is not Unicode is returned unchanged, since its encoding is unknown.
func Decode(file []byte) string {
	text := file
	if order, rest := detectUTF16(file); order != nil {
		text = utf16ToUTF8(rest, order)
	}
	if !utf8.Valid(text) {
		return string(file)
	}
	return normalizer.Replace(string(text))
}

// detectUTF16 recognises UTF-16 by its byte-order mark, or by a zero byte in each character. It
// returns the byte order, nil for other encodings, and what follows the mark.
func detectUTF16(file []byte) (binary.ByteOrder, []byte) {
	if len(file) < 2 || len(file)%2 != 0 {
		return nil, nil
	}
	if order := utf16BOMs[string(file[:2])]; order != nil {
		return order, file[2:]
	}
	var empty [2]bool // whether all even bytes, and all odd bytes, are zero
	for half := range empty {
		empty[half] = true
		for i := half; i < len(file); i += 2 {
			empty[half] = empty[half] && file[i] == 0
		}
	}
	switch empty {
	case [2]bool{false, true}:
		return binary.LittleEndian, file
	case [2]bool{true, false}:
		return binary.BigEndian, file
	}
	return nil, nil
}

func utf16ToUTF8(file []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, 0, len(file)/2)
	for i := 0; i < len(file); i += 2 {
		units = append(units, order.Uint16(file[i:]))
	}
	return []byte(string(utf16.Decode(units)))
}
