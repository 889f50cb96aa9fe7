package browsertest

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const markup = `<img src=x onerror=alert(1)><b>&amp;`

func TestSystemDurableChat(t *testing.T) {
	chromium, program := browser(t), proctest.Build(t, "examples/durablechat")
	listen, web, dir := proctest.Ports(t, 3), proctest.Ports(t, 3), t.TempDir()
	var nodes [3]*proctest.Process
	start := func(which ...int) {
		for _, i := range which {
			nodes[i] = proctest.StartCommand(t, exec.Command(program,
				"-listen", listen[i], "-http", web[i], "-seeds", strings.Join(listen, ","), "-dir", filepath.Join(dir, fmt.Sprint(i))))
		}
		for _, i := range which {
			nodes[i].Says(backTime, "serving")
		}
	}
	start(0, 1, 2)
	ada, other := openChatter(t, chromium, web[0], "Ada"), openChatter(t, chromium, web[1], markup)
	ada.write(markup)
	agree(ada, other)

	for _, victims := range [][]int{{0}, {1}, {2}, {0, 1, 2}} {
		ada.burst(10) // the kill interrupts these
		other.burst(10)
		for _, i := range victims {
			nodes[i].Kill()
		}
		ada.write(fmt.Sprint("without ", victims))
		other.write(fmt.Sprint("without ", victims))
		if victims[0] == 2 {
			agree(ada, other) // neither page needs that node
		}
		start(victims...)
		t.Logf("after killing %v, both pages show the same %d lines", victims, len(agree(ada, other)))
	}

	// A reply is lost after its line was stored.
	ada.evaluate(`const original = fetch; fetch = async (...args) => { fetch = original; await original(...args); throw new Error("lost") }`)
	ada.write("once")
	agree(ada, other)

	// A hidden page resumes from its cursor, or starts again if it has missed more than the history.
	for _, missed := range []int{2, 101} {
		other.setHidden(true)
		ada.burst(missed)
		ada.waitUntilSent()
		other.setHidden(false)
		other.waitFor(fmt.Sprintf(`document.querySelector("[data-seq='%d']")`, len(ada.written)+len(other.written)))
		if missed > 100 {
			other.run(chromedp.Click("#earlier", chromedp.ByQuery))
		}
		agree(ada, other)
	}

	ada.waitFor(`!document.querySelector("img, b")`)
	if *update {
		writeChatScreenshot(ada, other)
	}

	other.enter(markup)
	other.say("hello")
	ada.waitFor(fmt.Sprintf(`document.querySelector("#rooms").textContent.includes(%q)`, markup))
	for _, c := range []*chatter{ada, other} {
		c.waitFor(`!document.querySelector("img, b") && !document.querySelector("#error").textContent`)
	}
}

// chatter is a page of the durable chat, with the lines that its user has written.
type chatter struct {
	*page
	user    string
	written []string
}

func openChatter(t *testing.T, browser context.Context, address, user string) *chatter {
	ctx, cancel := chromedp.NewContext(browser)
	t.Cleanup(cancel)
	if err := chromedp.Run(ctx, emulation.SetFocusEmulationEnabled(true)); err != nil { // keeps both tabs visible
		t.Fatal(err)
	}
	c := &chatter{page: &page{t, ctx}, user: user}
	c.run(chromedp.EmulateViewport(1000, 560), chromedp.Navigate("http://"+address), chromedp.SetValue("#user", user, chromedp.ByQuery))
	return c
}

func (c *chatter) evaluate(script string) {
	c.t.Helper()
	c.run(chromedp.Evaluate("{"+script+"}", new(*runtime.RemoteObject)))
}

func (c *chatter) waitFor(condition string) {
	c.t.Helper()
	proctest.Eventually(c.t, backTime, func() error {
		var ok bool
		if err := chromedp.Run(c.ctx, chromedp.Evaluate("Boolean("+condition+")", &ok)); !ok { // it fails during navigation
			return fmt.Errorf("waiting for %s (error: %v)", condition, err)
		}
		return nil
	})
}

func (c *chatter) waitUntilSent() {
	c.t.Helper()
	proctest.Eventually(c.t, backTime, func() error {
		var n int
		if c.run(chromedp.Evaluate(`document.querySelectorAll("#unsent article").length`, &n)); n > 0 {
			return fmt.Errorf("%d lines of %s are not acknowledged", n, c.user)
		}
		return nil
	})
}

func (c *chatter) write(text string) {
	c.say(text)
	c.written = append(c.written, c.user+": "+text)
}

// burst submits n lines at once.
func (c *chatter) burst(n int) {
	script := `const form = document.forms.compose;`
	for range n {
		text := fmt.Sprint("line ", len(c.written))
		script += fmt.Sprintf(`form.text.value = %q; form.requestSubmit();`, text)
		c.written = append(c.written, c.user+": "+text)
	}
	c.evaluate(script)
}

func (c *chatter) setHidden(hidden bool) {
	c.evaluate(fmt.Sprintf(`Object.defineProperty(document, "hidden", {value: %v, configurable: true});
		document.dispatchEvent(new Event("visibilitychange"))`, hidden))
}

func (c *chatter) enter(room string) {
	c.run(chromedp.SendKeys("#join input", room+"\r", chromedp.ByQuery))
	c.waitFor(fmt.Sprintf(`document.querySelector("h1").textContent === %q`, room))
	c.written = nil
}

// agree waits until every line is acknowledged, and both pages show each one once and in the same order.
func agree(a, b *chatter) (lines []string) {
	a.t.Helper()
	a.waitUntilSent()
	b.waitUntilSent()
	proctest.Eventually(a.t, backTime, func() error {
		lines = a.lines()
		for _, c := range []*chatter{a, b} {
			own := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.HasPrefix(line, c.user+": ") })
			if !slices.Equal(own, c.written) {
				return fmt.Errorf("got lines %q, want %q", own, c.written)
			}
		}
		return nil
	})
	b.shows(backTime, lines...)
	return lines
}

func writeChatScreenshot(ada, grace *chatter) {
	ada.enter("operations")
	grace.enter("operations")
	grace.user = "Grace"
	grace.run(chromedp.SetValue("#user", grace.user, chromedp.ByQuery))
	for i, text := range []string{"I just killed all three nodes.", "I kept typing. Did my lines arrive?", "Yes, each of them once.", "And the older ones?", "They are all still in general."} {
		[]*chatter{ada, grace}[i%2].write(text)
		agree(ada, grace)
	}
	ada.waitFor(`document.querySelector("[aria-current] small").textContent === "5"`)
	ada.writeScreenshot(filepath.Join(root, "examples/durablechat/screenshot.png"))
}
