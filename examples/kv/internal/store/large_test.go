package store_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// TestSmallChangeOfLargeValue: these commands do not copy the value. A new primary replays thousands
// of them before it answers.
func TestSmallChangeOfLargeValue(t *testing.T) {
	s := store.New(1)
	do(s, 1, "rpush list a b"+strings.Repeat(" x", 50_000)+" c d")
	do(s, 1, "setrange text 1000000 x")
	for _, c := range []struct{ command, check, want string }{
		{"lrem list 1 b", "lrange list 0 1", "*2\r\n$1\r\na\r\n$1\r\nx\r\n"},
		{"lrem list -1 c", "lrange list -2 -1", "*2\r\n$1\r\nx\r\n$1\r\nd\r\n"},
		{"ltrim list 1 -2", "llen list", ":50000\r\n"},
		{"setrange text 5 abc", "getrange text 4 8", "$5\r\n\x00abc\x00\r\n"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		do(s, 1, c.command)
		runtime.ReadMemStats(&after)
		if took := (after.TotalAlloc - before.TotalAlloc) >> 10; took > 256 {
			t.Errorf("%s: allocated %d KiB, want no copy of the value", c.command, took)
		}
		if got := do(s, 1, c.check); got != c.want {
			t.Errorf("%s, %s: got %q, want %q", c.command, c.check, got, c.want)
		}
	}
}
