package main

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
)

// console runs pandoctl in real time, against admin services on loopback.
type console struct {
	*testing.T
	admin string
}

// newConsole starts the admin service of a node, and closes the node when the test ends.
func newConsole(t *testing.T, node *clusterd.Node, cfg admin.Config) console {
	t.Cleanup(func() { _ = node.Close() })
	cfg.Token = token
	server, err := admin.Serve(node, "127.0.0.1:0", cfg)
	must(t, err)
	return console{t, server.Address()}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// try runs a command, and checks its result with checkOutput. Its input may follow " <<< ".
func (c console) try(line string, wantCode int, patterns ...string) (string, error) {
	line, input, _ := strings.Cut(line, " <<< ")
	var out strings.Builder
	env := map[string]string{"PANDO_ADMIN": c.admin, "PANDO_TOKEN": token}
	p := &program{in: strings.NewReader(input), out: &out, errs: &out, env: func(name string) string { return env[name] }, transport: &http.Transport{DisableKeepAlives: true}}
	code := p.run(c.Context(), strings.Split(line, " "))
	return out.String(), checkOutput(line, out.String(), code, wantCode, patterns)
}

func (c console) expect(line string, wantCode int, patterns ...string) string {
	c.Helper()
	text, err := c.try(line, wantCode, patterns...)
	must(c.T, err)
	return text
}

// await repeats a command until it has the expected result.
func (c console) await(line string, wantCode int, patterns ...string) (text string) {
	c.Helper()
	eventually(c.T, func() (err error) {
		text, err = c.try(line, wantCode, patterns...)
		return err
	})
	return text
}

func eventually(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// checkOutput checks a command's exit code, and that its output matches each pattern, or does not match
// one that begins with "!".
func checkOutput(line, text string, code, wantCode int, patterns []string) error {
	if code != wantCode {
		return fmt.Errorf("%.200s: got exit code %d, want %d:\n%.3000s", line, code, wantCode, text)
	}
	for _, p := range patterns {
		if pattern, absent := strings.CutPrefix(p, "!"); regexp.MustCompile(pattern).MatchString(text) == absent {
			return fmt.Errorf("%.200s: want %q in:\n%.3000s", line, p, text)
		}
	}
	return nil
}
