package inspect

import (
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestFailuresAreBounded(t *testing.T) {
	var fs Failures
	var start time.Time
	for i := range maxFailures {
		fs.Add(start, Ref{ID: strconv.Itoa(i)}, "pay", "declined")
	}
	for range 2 * maxFailures { // one entity displaces only one other
		fs.Add(start, Ref{ID: "noisy"}, "pay", strings.Repeat("x", maxFailureBytes+5))
	}
	for _, test := range []struct {
		id   string
		age  time.Duration
		want string
	}{
		{"0", 0, ""},
		{"1", time.Minute, "the handler of pay failed 1m0s ago: declined"},
		{"1", failureLifetime, ""},
		{"noisy", 0, "the handler of pay failed 0s ago: " + strings.Repeat("x", maxFailureBytes) + "... (5 more bytes)"},
	} {
		var c Contents
		fs.Describe(start.Add(test.age), Ref{ID: test.id}, &c)
		if got := strings.Join(c.Notes, "\n"); got != test.want {
			t.Errorf("%s after %v: got %q, want %q", test.id, test.age, got, test.want)
		}
	}
}
