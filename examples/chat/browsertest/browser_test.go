package browsertest

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// browser starts Chromium without what it would do on its own. It skips the
// test if there is none, but not in CI.
func browser(t *testing.T) context.Context {
	t.Helper()
	path := ""
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if found, err := exec.LookPath(name); err == nil {
			path = found
			break
		}
	}
	if path == "" && os.Getenv("CI") == "true" {
		t.Fatal("no Chromium: install it (apt-get install chromium)")
	}
	if path == "" {
		t.Skip("no Chromium")
	}
	profile, err := os.MkdirTemp("", "chromium")
	if err != nil {
		t.Fatal(err)
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(),
		chromedp.ExecPath(path), chromedp.UserDataDir(profile), chromedp.Headless, chromedp.NoSandbox,
		chromedp.DisableGPU, chromedp.NoFirstRun, chromedp.StartTimeout(upTime),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-background-networking", true),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-sync", true))
	ctx, end := chromedp.NewContext(allocator)
	t.Cleanup(func() {
		end()
		stop()
		_ = os.RemoveAll(profile) // what Chromium still writes at its end stays in the temporary folder
	})
	if err := chromedp.Do(ctx); err != nil {
		t.Fatal(err)
	}
	return ctx
}

// page is one person's tab.
type page struct {
	t   *testing.T
	ctx context.Context
}

// newTab opens a URL in a tab that stays visible, as in a window of its own.
func newTab(t *testing.T, browser context.Context, url string, width, height int64) *page {
	t.Helper()
	ctx, cancel := chromedp.NewContext(browser)
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx); err != nil { // the tab lives as long as the context of its first run
		t.Fatal(err)
	}
	p := &page{t, ctx}
	p.run(send(emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true}),
		chromedp.EmulateViewport(width, height), chromedp.Navigate(url))
	return p
}

// open enters a room as a user, on the node behind address.
func open(t *testing.T, browser context.Context, address, room, user string) *page {
	t.Helper()
	p := newTab(t, browser, "http://"+address+"/?"+url.Values{"room": {room}, "user": {user}}.Encode(), 1440, 860)
	p.waitForRoom()
	return p
}

func (p *page) waitForRoom() {
	p.t.Helper()
	p.waitFor(`document.querySelector("#connection").dataset.state === "open" && document.querySelector("#room-home").dataset.home`)
}

// check runs a subtest in the same tab.
func (p *page) check(name string, test func(p *page)) {
	p.t.Run(name, func(t *testing.T) { test(&page{t, p.ctx}) })
}

func (p *page) evaluate(script string) {
	p.t.Helper()
	p.get(chromedp.Evaluate[*runtime.RemoteObject]("{" + script + "}"))
}

// waitFor waits until a JavaScript expression is true.
func (p *page) waitFor(condition string) {
	p.t.Helper()
	proctest.Eventually(p.t, pageTime, func() error {
		if ok, err := chromedp.Run(p.ctx, chromedp.Evaluate[bool]("Boolean("+condition+")")); !ok { // it fails during navigation
			return fmt.Errorf("waiting for %s (error: %v)", condition, err)
		}
		return nil
	})
}

// wantTrue checks a JavaScript expression once.
func (p *page) wantTrue(condition string) {
	p.t.Helper()
	if !p.get(chromedp.Evaluate[bool]("Boolean(" + condition + ")")) {
		p.t.Errorf("got false for %s", condition)
	}
}

// asksBeforeClosing is true if the page wants the browser to ask before it closes or reloads the tab.
const asksBeforeClosing = `!dispatchEvent(new Event("beforeunload", { cancelable: true }))`

// setHidden makes the page believe that its tab is in the background, or in front again.
func (p *page) setHidden(hidden bool) {
	p.t.Helper()
	p.evaluate(fmt.Sprintf(`Object.defineProperty(document, "hidden", {value: %v, configurable: true});
		document.dispatchEvent(new Event("visibilitychange"))`, hidden))
}

func (p *page) run(actions ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	p.get(chromedp.Steps(actions...))
}

// get returns the result of an action. It fails the test if the action fails or takes longer than upTime.
func (p *page) get[T any](action chromedp.Action[T]) T {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, upTime)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	if err != nil {
		p.t.Fatal(err)
	}
	return result
}

// send makes an action of a DevTools protocol command that has no result.
func send[P any](command cdp.Command[P, cdp.Empty], params P) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, command, params)
		return err
	})
}

// say types a line and presses Enter.
func (p *page) say(text string) {
	p.t.Helper()
	p.run(chromedp.SendKeys(chromedp.CSS("[data-testid=compose]"), text+"\r"))
}

// lines are those that the room has, as the page shows them.
func (p *page) lines() []string {
	p.t.Helper()
	return p.get(chromedp.Evaluate[[]string](`[...document.querySelectorAll("[data-testid=message][data-seq]")]
		.map((m) => m.dataset.user + ": " + m.querySelector("[data-testid=message-text]").textContent)`))
}

func (p *page) attribute(selector, name string) string {
	p.t.Helper()
	return p.get(chromedp.Evaluate[string](fmt.Sprintf(`document.querySelector(%q).dataset[%q] ?? ""`, selector, name)))
}

func (p *page) home() string { return p.attribute("[data-testid=room-home]", "home") }

// node is the page of the node that this one is connected to now.
func (p *page) node() string { return p.attribute("[data-testid=connection]", "page") }

// shows waits until the page shows exactly these lines.
func (p *page) shows(within time.Duration, want ...string) {
	p.t.Helper()
	proctest.Eventually(p.t, within, func() error {
		if got := p.lines(); !slices.Equal(got, want) {
			return fmt.Errorf("got lines %q, want %q", got, want)
		}
		return nil
	})
}

// scheme makes the page light or dark.
func scheme(name string) chromedp.Action[chromedp.Void] {
	return send(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: name}},
	})
}
