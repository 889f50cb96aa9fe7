package browsertest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestSystemNodeLabelsAreDistinct(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a browser")
	}
	module, err := os.ReadFile("../static/dom.js")
	if err != nil {
		t.Fatal(err)
	}
	p := &page{t, browser(t)}
	p.run(chromedp.Evaluate[chromedp.Void](strings.ReplaceAll(string(module), "export ", "")))
	for addresses, want := range map[string]string{
		"127.0.0.1:7001 127.0.0.1:7002":     ":7001 :7002",
		"10.0.0.1:7101 10.0.0.2:7101":       ".0.1 .0.2",
		"10.1.0.5:7101 10.2.0.5:7101":       "10.1.0.5 10.2.0.5",
		"chat-0.chat:7101 chat-1.chat:7101": "chat-0 chat-1",
		"[fd00::1]:7101 [fd00::2]:7101":     "…:1 …:2",
		"a:1 a:2 b:1":                       "a:1 a:2 b:1",
	} {
		got := p.get(chromedp.Evaluate[string](fmt.Sprintf(`[...labels(%q.split(" ").map((address) => ({address}))).values()].join(" ")`, addresses)))
		if got != want {
			t.Errorf("%s: got %q, want %q", addresses, got, want)
		}
	}
}

func TestSystemAdminLabelsAreNoFractions(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a browser")
	}
	module, err := os.ReadFile(filepath.Join(root, "clusterd", "admin", "static", "dom.js"))
	if err != nil {
		t.Fatal(err)
	}
	p := &page{t, browser(t)}
	p.run(chromedp.Evaluate[chromedp.Void](strings.ReplaceAll(string(module), "export ", "")))
	got := p.get(chromedp.Evaluate[string](`[...labels(["10.0.0.1:7000", "10.0.0.2:7000"]).values()].join(" ")`))
	if want := ".0.1 .0.2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
