package cli

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestExitCodes(t *testing.T) {
	for _, c := range []struct {
		args string
		fail error // of the command itself
		code int
		want string // in what is printed
	}{
		{"-n 3", nil, 0, ""},
		{"-h", nil, 0, "counts\n\nFlags:\n  -n int"},
		{"-n x", nil, 2, "try count -h"},
		{"-m 3", nil, 2, "try count -h"},
		{"-n 0", nil, 2, "-n 0: must be positive"},
		{"-n -3", nil, 2, "-n -3: must be positive"},
		{"-pause 0", nil, 2, "-pause 0s: must be positive"},
		{"-n 3 more", nil, 2, `count: unexpected argument "more": try count -h`},
		{"", errors.New("the disk is full"), 1, "count: the disk is full\n"},
		{"", fmt.Errorf("read: %w", Usagef("-n is missing")), 2, "count: read: -n is missing\n"},
	} {
		var out strings.Builder
		f := Flags("count", "counts\n", &out)
		f.Int("n", 1, "how far")
		f.Duration("pause", time.Second, "between two")
		err := Parse(f, strings.Fields(c.args), "n", "pause")
		if err == nil {
			err = c.fail
		}
		if code := Report("count", err, &out); code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%q, %v: got exit code %d and %q, want %d and %q", c.args, c.fail, code, out.String(), c.code, c.want)
		}
		if err != nil && c.code != 0 && strings.Count(out.String(), "\n") != 1 {
			t.Errorf("%q: got %q, want one line that says what is wrong", c.args, out.String())
		}
	}
}

func TestSplit(t *testing.T) {
	for line, want := range map[string]string{"": "", "-n 3": "", "node": "node", "node -n 3": "node"} {
		if name, _ := Split(strings.Fields(line)); name != want {
			t.Errorf("%q: got %q, want %q", line, name, want)
		}
	}
}
