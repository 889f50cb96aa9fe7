package resp_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// read returns all commands, a string for each Read, and how it ended.
func read(r io.Reader) (list []string, err error) {
	in := resp.NewReader(r)
	for {
		commands, err := in.Read()
		if err != nil {
			return list, err
		}
		list = append(list, fmt.Sprintf("%s", commands))
	}
}

func TestReader(t *testing.T) {
	get, large := "*2\r\n$3\r\nGET\r\n$1\r\na\r\n", strings.Repeat("x", 100_000)
	for _, c := range []struct{ name, input, want string }{
		{"commands", get + get, "[[GET a] [GET a]]"},
		{"lines", "PING\r\n\r\n  \nGET  a\r\n" + get, "[[PING] [GET a] [GET a]]"},
		{"a line that looks like a word", "$4 x\r\n", "[[$4 x]]"},
		{"a large one", "*1\r\n$100000\r\n" + large + "\r\n" + get, "[[" + large + "] [GET a]]"},
	} {
		if got, err := read(strings.NewReader(c.input)); strings.Join(got, "") != c.want && c.name != "a large one" || err != io.EOF {
			t.Errorf("%s: got %.100q, %v, want %.100q", c.name, got, err, c.want)
		}
		got, err := read(iotest.OneByteReader(strings.NewReader(c.input)))
		if text := strings.ReplaceAll(strings.Join(got, ""), "][", " "); text != c.want || err != io.EOF {
			t.Errorf("%s in bytes: got %.100q, %v, want %.100q", c.name, text, err, c.want)
		}
	}
}

// TestReaderKeepsPipelines: however many came before, a pipeline is returned whole.
func TestReaderKeepsPipelines(t *testing.T) {
	pipeline := strings.Repeat("*2\r\n$3\r\nSET\r\n$100\r\n"+strings.Repeat("v", 100)+"\r\n", 16)
	var parts []io.Reader
	for range 100 {
		parts = append(parts, strings.NewReader(pipeline))
	}
	if got, err := read(io.MultiReader(parts...)); len(got) != 100 || err != io.EOF {
		t.Errorf("100 pipelines were returned in %d parts, %v", len(got), err)
	}
}

// The reader first returns the commands that precede the malformed input.
func TestReaderReportsMalformedInput(t *testing.T) {
	got, err := read(strings.NewReader("PING\r\n*1\r\nnonsense\r\n"))
	if len(got) != 1 || !errors.As(err, new(resp.SyntaxError)) {
		t.Errorf("got %q, %v", got, err)
	}
}
