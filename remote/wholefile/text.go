package wholefile

import (
	"bytes"
	"errors"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// normalizer also removes marks within a text, because concatenated files have several.
var normalizer = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "")

// Text returns the content of a file as UTF-8, without byte-order marks, and with "\n" line endings. UTF-16 needs
// its mark. Bytes of a legacy code page are kept, since they do no harm in a comment. An error does not quote
// the content, which may be a secret.
func Text(content []byte) (string, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), content)
	switch replacement := []byte("\ufffd"); {
	case err != nil:
		return "", err
	case bytes.IndexByte(text, 0) >= 0:
		return "", errors.New("the text contains NUL bytes, like UTF-32 or UTF-16 without a byte-order mark: save it as UTF-8")
	case bytes.HasSuffix(text, replacement) && !bytes.HasSuffix(content, replacement):
		return "", errors.New("the text is UTF-16 that ends within a character: save it as UTF-8")
	}
	return normalizer.Replace(string(text)), nil
}
