// Package textfile reads the files that people write by hand: lists of seeds, join
// secrets, certificates. Editors mark them, store them in UTF-16 and end their lines
// in three ways; none of that shows on the screen, so none of it may matter.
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
	mark16 = map[string]binary.ByteOrder{"\xff\xfe": binary.LittleEndian, "\xfe\xff": binary.BigEndian}
	plain  = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "") // files that were joined have a mark each
)

// Decode returns the text of a file in UTF-8, without byte-order marks, and with
// "\n" as the end of lines. What is in no Unicode encoding comes back as it is: there
// is no telling which characters were meant.
func Decode(file []byte) string {
	text := file
	if order, rest := wide(file); order != nil {
		text = narrow(rest, order)
	}
	if !utf8.Valid(text) {
		return string(file)
	}
	return plain.Replace(string(text))
}

// wide recognises UTF-16, by its mark or by the empty half of each character. It
// returns the order of its bytes, nil if it is none, and what follows the mark.
func wide(file []byte) (binary.ByteOrder, []byte) {
	if len(file) < 2 || len(file)%2 != 0 {
		return nil, nil
	}
	if order := mark16[string(file[:2])]; order != nil {
		return order, file[2:]
	}
	var empty [2]bool // all first, and all second halves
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

// narrow makes UTF-8 of UTF-16.
func narrow(file []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, 0, len(file)/2)
	for i := 0; i < len(file); i += 2 {
		units = append(units, order.Uint16(file[i:]))
	}
	return []byte(string(utf16.Decode(units)))
}
