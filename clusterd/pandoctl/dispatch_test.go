package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/admin"
)

func TestCommandLine(t *testing.T) {
	t.Chdir(t.TempDir())
	run(t, func(c *terminal) {
		for _, tt := range []struct {
			line string
			code int
			want string
		}{
			{"", 0, "Exit codes"},
			{"version", 0, "pandoctl version "},
			{"-version", 0, "pandoctl version "},
			{"help stat", 2, `unknown command "stat"`},
			{"shutdown -h", 0, "Usage: pandoctl shutdown"},
			{"-h shutdown", 0, "Usage: pandoctl shutdown"},
			{"down n3:1 -h", 0, "Usage: pandoctl down ADDRESS"},
			{"-kind cart slots", 1, `kind "cart"`},
			{"slots --kind=cart", 1, `kind "cart"`},
			{"slots help", 1, `kind "help"`},
			{"slots -- -cart", 1, `kind "-cart"`},
			{"down -- n3:1 -dry-run", 0, "would do"},
			{"-admin n9:1 status -admin n2:1", 0, "as n2:1 sees it"},
			{"status -accept-loss=false", 0, "as n1:1 sees it"},
			{"status -admin", 2, "needs an argument"},
			{"shutdown -dry-run=", 2, "dry-run"},
			{"completion bash", 0, completionRequest},
			{"completion csh", 2, `"csh"`},
			{completionRequest, 0, "\nleave:"},
			{"slots -k " + completionRequest, 0, "-kind:"},
			{"shutdown -- " + completionRequest, 0, "--dry-run:"},
			{"status -admin n9:1,n2:1,n3:1", 0, "as n2:1 sees it"},
			{"status -admin n9:1,n2:1", 0, "using http://n2:1"},
			{"status -admin n8:1,n9:1", 3, "n9:1"},
			{"status -admin n1:1,", 2, "want an address"},
			{"backup-node unused.db -dry-run -admin n1:1,n2:1", 2, "a single -admin address"},
			{"recover -admin n1:1,n2:1", 2, "a single -admin address"},
			{"status", 0, "members 3"},
		} {
			var out strings.Builder
			code, errs := c.do(c.T.Context(), &out, strings.Fields(tt.line)...)
			if code != tt.code || !strings.Contains(out.String()+errs, tt.want) {
				t.Errorf("pandoctl %s: got code %d, %q and %q; want %d and %q", tt.line, code, &out, errs, tt.code, tt.want)
			}
		}
	})
}

func TestAmbiguousSelectionsAreRefused(t *testing.T) {
	run(t, func(c *terminal) {
		for _, command := range []string{"dump", "purge"} {
			for _, id := range []string{"-all", "--all=true", " -all", "-prefix=a"} {
				c.want(2, "directly before the ID", command, "--", "cart", id)
				c.want(1, fmt.Sprintf("kind %q", id), "slots", "--", id)
			}
			c.want(2, "prefix", command, "cart", "-prefix", "a/", "-prefix", "b/")
		}
	})
}

func TestHelpListsTheFlagsOfEachCommand(t *testing.T) {
	definitions := map[string]string{}
	for _, c := range commands() {
		var out strings.Builder
		p := &program{out: &out, errs: io.Discard, env: os.Getenv}
		flags := slices.Concat(c.flags, commonFlags())
		code := p.run(t.Context(), []string{"help", c.name})
		if help := out.String(); code != 0 || !strings.Contains(help, c.about) || strings.Count(help, "\n  -") != len(flags) {
			t.Errorf("help %s: got code %d and\n%s", c.name, code, help)
		}
		for _, f := range flags {
			if other, ok := definitions[flagName(f)]; ok && other != f.String() {
				t.Errorf("%s defines %q, but another command defines %q", c.name, f, other)
			}
			definitions[flagName(f)] = f.String()
		}
	}
}

func TestTimeoutsOfSilentAddressesDoNotAddUp(t *testing.T) {
	run(t, func(c *terminal) {
		ln, err := c.network.Listen("silent:1")
		if err != nil {
			c.T.Fatal(err)
		}
		defer ln.Close()
		start := time.Now()
		c.want(0, "using http://n3:1", "why", "-admin", strings.Repeat("silent:1,", 10)+"n3:1")
		if took := time.Since(start); took >= 2*pingTimeout {
			t.Errorf("took %v, want about %v", took, pingTimeout)
		}
	})
}

func TestStartingNodeIsUnavailable(t *testing.T) {
	server, err := admin.Listen("127.0.0.1:0", admin.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	var errs strings.Builder
	p := &program{out: io.Discard, errs: &errs, env: os.Getenv, transport: &http.Transport{DisableKeepAlives: true}}
	if code := p.run(t.Context(), []string{"status", "-admin", server.Address()}); code != 3 || !strings.Contains(errs.String(), "is starting") {
		t.Errorf("got code %d and %q", code, &errs)
	}
}
