package manual

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const troubleshooting = "docs/operations/troubleshooting.md"

// TestQuotedLogMessagesExist checks the messages that troubleshooting quotes after "Log:".
// A quotation may be the beginning of a message. Messages need no entry.
func TestQuotedLogMessagesExist(t *testing.T) {
	page := read(t, filepath.Join(root, troubleshooting))
	quotes := regexp.MustCompile(`Log: .*`).FindAllString(page, -1)
	missing := codeSpan.FindAllString(strings.Join(quotes, "\n"), -1)
	if len(missing) == 0 {
		t.Fatal("the page quotes no messages")
	}
	for file, text := range texts(t, "*.go") {
		if !strings.HasSuffix(file, "_test.go") {
			missing = slices.DeleteFunc(missing, func(quote string) bool { return strings.Contains(text, `"`+strings.Trim(quote, "`")) })
		}
	}
	for _, quote := range missing {
		t.Errorf("%s quotes %s, which the code does not contain", troubleshooting, quote)
	}
}
