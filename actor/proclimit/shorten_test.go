package proclimit_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/pando-go/pando/actor/proclimit"
)

func TestLongAttributesAreShortened(t *testing.T) {
	long := strings.Repeat("é", 500_000)
	lines := logged(t, func(log *slog.Logger) {
		log.Info("text", "id", "begin"+long+"end")
		log.Error("error", "err", fmt.Errorf("begin%s: %w", long, fmt.Errorf("end")))
		log.Warn("list", "ids", []string{"begin", long, "end"})
		log.Error("panic", "stack", long)
	})
	for _, line := range lines[:3] {
		if len(line) > 4<<10 || !strings.Contains(line, "begin") || !strings.Contains(line, "end") || !strings.Contains(line, "bytes omitted") {
			t.Errorf("got %d bytes: %.100s", len(line), line)
		}
	}
	if !strings.Contains(lines[3], long) {
		t.Error("the stack was shortened")
	}
}

func TestShorten(t *testing.T) {
	for n := range 3000 {
		text := "x" + strings.Repeat("é", n)
		if got := proclimit.Shorten(text); !utf8.ValidString(got) || len(got) > 2100 || (got == text) != (len(text) <= 2048) {
			t.Fatalf("%d bytes became %q", len(text), got)
		}
	}
}
